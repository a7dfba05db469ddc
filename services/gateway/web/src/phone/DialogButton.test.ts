import { expect, test } from 'vitest';

import { DialogButton } from './DialogButton';

test('a disabled button does nothing, and can keep the focus', () => {
  const { props } = DialogButton({ disabled: true, act: () => {}, children: 'Test' });
  expect(props).toMatchObject({ 'aria-disabled': true, onClick: undefined });
  expect(props.disabled).toBeUndefined();
});
