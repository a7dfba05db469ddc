/** A browser explains an invalid field in its own language. While the portal is in Russian, these messages replace that. */

/** A bound as the field shows it: `31.01.2027`, `0,5`. */
const bound = (value: string) =>
  value
    .replace('.', ',')
    .replace(/^(\d{4})-(\d\d)-(\d\d)/, '$3.$2.$1')
    .replace('T', ' ');

function messageOf({ validity, type, min, max, minLength }: HTMLInputElement): string {
  if (validity.badInput) return type === 'number' ? 'Введите число.' : 'Введите значение полностью.';
  if (validity.valueMissing) {
    if (type === 'checkbox') return 'Отметьте этот пункт.';
    if (type === 'file') return 'Выберите файл.';
    return /radio|select/.test(type) ? 'Выберите вариант.' : 'Заполните это поле.';
  }
  if (validity.typeMismatch) return 'Введите адрес полностью.';
  if (validity.rangeUnderflow) return `Наименьшее значение: ${bound(min)}.`;
  if (validity.rangeOverflow) return `Наибольшее значение: ${bound(max)}.`;
  if (validity.tooShort) return `Минимум символов: ${minLength}.`;
  return validity.stepMismatch ? 'Округлите значение.' : 'Проверьте формат значения.';
}

const marked: HTMLInputElement[] = [];

function explain({ target }: Event): void {
  const field = target as HTMLInputElement;
  // React Aria manages the validity of its hidden inputs.
  if (document.documentElement.lang !== 'ru' || field.validity.customError || field.hidden) return;
  field.setCustomValidity(messageOf(field));
  marked.push(field);
}

document.addEventListener('invalid', explain, true);
// A custom message keeps a field invalid, so it is removed before anything that could submit the form.
for (const type of ['input', 'click', 'keydown'])
  document.addEventListener(type, () => marked.splice(0).forEach((it) => it.setCustomValidity('')), true);
