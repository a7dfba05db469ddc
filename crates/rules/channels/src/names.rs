//! The names by which agents and customers are addressed.

use trunkline_model::text::search_key;

const PATRONYMIC_ENDINGS: &str = "ович евич ьич овна евна ична";
const SURNAME_ENDINGS: &str = "ов ова ев ева ин ина ын ына ский цкий ая ый ой ых их ко ук юк ич ян дзе швили";
/// Frequent given names, and rarer ones that end like a surname.
const GIVEN_NAMES: &str = "аделина аглая акулина алевтина александр александра алексей алена алина алиса алла альбина \
    амина анастасия анатолий ангелина андрей анна антон антонина арина артем артур борис вадим валентин валентина \
    валерий валерия варвара василий василина вениамин вера вероника виктор виктория виталий владимир владислав \
    вячеслав галина геннадий георгий глеб григорий даниил дарина дарья демьян денис диана дина дмитрий ева евгений \
    евгения егор екатерина елена елизавета жанна зарина зина зоя иван игорь илья инна ирина карина каролина катерина \
    кирилл константин кристина ксения лариса лев леонид лидия лилия лина любовь людмила мадина максим маргарита \
    марина мария мартин михаил надежда наталия наталья никита николай нина оксана олег олеся ольга павел петр полина \
    регина роман руслан сабина светлана семен сергей софия софья станислав степан тамара татьяна тимур ульяна фаина \
    федор эвелина эдуард элина эльвина юлия юрий яков ян яна янина ярослав";

/// The name that customers see: the agent's public name, or else the given name.
pub fn shown_to_customers<'a>(public_name: &'a str, full_name: &'a str) -> &'a str {
    Some(public_name.trim()).filter(|it| !it.is_empty()).unwrap_or_else(|| given_name(full_name))
}

/// The given name within a full name: its first word, unless the name is in Cyrillic.
///
/// Russian puts the surname first or last. When the words do not tell which, the result is empty, since a guess could reveal
/// the surname.
pub fn given_name(full_name: &str) -> &str {
    let first = full_name.split_whitespace().next().unwrap_or_default();
    if first == full_name.trim() || !first.contains(|it| matches!(it, 'Ѐ'..='ӿ')) {
        return first;
    }
    // Brackets hold a maiden name or a remark.
    let words = full_name.split_whitespace().filter(|it| !it.contains(['(', ')']));
    let words: Vec<&str> = words.map(|it| it.trim_end_matches(',')).collect();
    let ends = |word: &str, endings: &str| {
        let key = search_key(word);
        endings.split(' ').any(|it| key.ends_with(it))
    };
    let known = |word: &str| {
        let key = search_key(word);
        GIVEN_NAMES.split(' ').any(|it| it == key)
    };
    let spelt_out = |word: &str| word.chars().count() > 1 && !word.contains('.');
    let beside = |word: &str, other: &str| {
        !known(other)
            && (known(word)
                || spelt_out(word) && !ends(word, SURNAME_ENDINGS) && ends(other, SURNAME_ENDINGS))
    };
    match words[..] {
        [given, next, ..] | [_, given, next, ..] if ends(next, PATRONYMIC_ENDINGS) => given,
        [given, other, ..] | [other, given, ..] if beside(given, other) => given,
        [only] if known(only) => only,
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::shown_to_customers;

    #[test]
    fn customers_see_the_public_name_or_the_given_name_and_no_surname() {
        assert_eq!(shown_to_customers("Алёна П.", "Ёлкина Алёна Петровна"), "Алёна П.");
        for (full_name, shown) in [
            ("Anna Berg", "Anna"),
            ("Айгуль", "Айгуль"),
            ("Ёлкина Алёна Петровна", "Алёна"),
            ("Алёна Петровна Ёлкина", "Алёна"),
            ("Ёлкина (Жукова) Алёна", "Алёна"),
            ("ИЛЬИНА ИРИНА", "ИРИНА"),
            ("Марина Ильина", "Марина"),
            ("Ким, Олег", "Олег"),
            ("Сафина Айгуль", "Айгуль"),
            ("Станкевич Ринат Ильич", "Ринат"),
            ("Ринат Ильич Станкевич", "Ринат"),
            ("Алиев Рашид Мамед оглы", "Рашид"),
            ("Ёлкина А. П.", ""),
            ("Шмидт А.П.", ""),
            ("Ким Айгуль", ""),
            ("", ""),
        ] {
            assert_eq!(shown_to_customers("", full_name), shown, "{full_name}");
        }
    }
}
