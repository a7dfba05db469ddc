/** Chromium has no Russian name for a time zone of a country with several. These follow the Unicode CLDR. */

import { russianCities } from '../format/time';

const CITIES = `
Adelaide=Аделаида, Almaty=Алматы, Anadyr=Анадырь, Anchorage=Анкоридж, Aqtau=Актау, Aqtobe=Актобе, Araguaina=Арагуаина
Astrakhan=Астрахань, Atyrau=Атырау, Azores=Азорские о-ва, Bahia Banderas=Баия-де-Бандерас, Bahia=Баия, Barnaul=Барнаул
Belem=Белен, Berlin=Берлин, Beulah=Бойла, Blanc-Sablon=Бланк-Саблон, Boa Vista=Боа-Виста, Boise=Бойсе
Bougainville=Бугенвиль, Brisbane=Брисбен, Broken Hill=Брокен-Хилл, Buenos Aires=Буэнос-Айрес
Busingen=Бюзинген-на-Верхнем-Рейне, Cambridge Bay=Кеймбридж-Бей, Campo Grande=Кампу-Гранди, Canary=Канарские о-ва
Cancun=Канкун, Casey=Кейси, Catamarca=Катамарка, Center=Центр, Ceuta=Сеута, Chatham=Чатем, Chicago=Чикаго
Chihuahua=Чиуауа, Chita=Чита, Coral Harbour=Корал-Харбор, Cordoba=Кордова, Creston=Крестон, Cuiaba=Куяба
Danmarkshavn=Денмарксхавн, Darwin=Дарвин, Davis=Дейвис, Dawson Creek=Доусон-Крик, Dawson=Доусон, Denver=Денвер
Detroit=Детройт, DumontDUrville=Дюмон-д’Юрвиль, Easter=о-в Пасхи, Edmonton=Эдмонтон, Eirunepe=Эйрунепе
Enderbury=о-в Кантон, Eucla=Юкла, Famagusta=Фамагуста, Fort Nelson=Форт Нельсон, Fortaleza=Форталеза
Galapagos=Галапагосские о-ва, Gambier=о-ва Гамбье, Gaza=Газа, Glace Bay=Глейс-Бей, Godthab=Нуук, Goose Bay=Гус-Бей
Halifax=Галифакс, Hebron=Хеврон, Hermosillo=Эрмосильо, Hobart=Хобарт, Honolulu=Гонолулу, Hovd=Ховд
Indianapolis=Индианаполис, Inuvik=Инувик, Iqaluit=Икалуит, Irkutsk=Иркутск, Jakarta=Джакарта, Jayapura=Джаяпура
Jujuy=Жужуй, Juneau=Джуно, Kaliningrad=Калининград, Kamchatka=Петропавловск-Камчатский, Khandyga=Хандыга
Kinshasa=Киншаса, Kiritimati=Киритимати, Kirov=Киров, Knox=Нокс, Kosrae=Косрае, Krasnoyarsk=Красноярск, Kuching=Кучинг
Kwajalein=Кваджалейн, La Rioja=Ла-Риоха, Lindeman=Линдеман, London=Лондон, Lord Howe=Лорд-Хау, Los Angeles=Лос-Анджелес
Louisville=Луисвилл, Lubumbashi=Лубумбаши, Maceio=Масейо, Macquarie=Маккуори, Madeira=Мадейра, Magadan=Магадан
Makassar=Макасар, Manaus=Манаус, Marengo=Маренго, Marquesas=Маркизские о-ва, Matamoros=Матаморос, Mawson=Моусон
Mazatlan=Масатлан, McMurdo=Мак-Мердо, Melbourne=Мельбурн, Mendoza=Мендоса, Menominee=Меномини, Merida=Мерида
Metlakatla=Метлакатла, Mexico City=Мехико, Midway=о-ва Мидуэй, Minsk=Минск, Moncton=Монктон, Monterrey=Монтеррей
Monticello=Монтиселло, Moscow=Москва, New Salem=Нью-Сейлем, New York=Нью-Йорк, Nicosia=Никосия, Nome=Ном
Noronha=Норонья, Novokuznetsk=Новокузнецк, Novosibirsk=Новосибирск, Ojinaga=Охинага, Omsk=Омск, Oral=Уральск
Palmer=Палмер, Perth=Перт, Petersburg=Питерсберг, Phoenix=Финикс, Ponape=Понпеи, Pontianak=Понтианак
Port Moresby=Порт-Морсби, Porto Velho=Порту-Велью, Punta Arenas=Пунта-Аренас, Qostanay=Костанай, Qyzylorda=Кызылорда
Rankin Inlet=Ранкин-Инлет, Recife=Ресифи, Regina=Реджайна, Resolute=Резольют, Rio Branco=Риу-Бранку
Rio Gallegos=Рио-Гальегос, Rothera=Ротера, Sakhalin=о-в Сахалин, Salta=Сальта, Samara=Самара, Samarkand=Самарканд
San Juan=Сан-Хуан, San Luis=Сан-Луис, Santarem=Сантарен, Sao Paulo=Сан-Паулу, Saratov=Саратов, Scoresbysund=Скорсбисунн
Simferopol=Симферополь, Sitka=Ситка, Srednekolymsk=Среднеколымск, St Johns=Сент-Джонс, Swift Current=Свифт-Керрент
Sydney=Сидней, Syowa=Сёва, Tahiti=Таити, Tarawa=Тарава, Tell City=Телл-Сити, Thule=Туле, Tijuana=Тихуана, Tomsk=Томск
Toronto=Торонто, Troll=Тролль, Truk=Трук, Tucuman=Тукуман, Ulaanbaatar=Улан-Батор, Ulyanovsk=Ульяновск, Urumqi=Урумчи
Ushuaia=Ушуая, Ust-Nera=Усть-Нера, Vancouver=Ванкувер, Vevay=Вевей, Vincennes=Винсеннес, Vladivostok=Владивосток
Volgograd=Волгоград, Vostok=Восток, Wake=Уэйк, Whitehorse=Уайтхорс, Winamac=Уинамак, Winnipeg=Виннипег, Yakutat=Якутат
Yakutsk=Якутск, Yekaterinburg=Екатеринбург`;

for (const entry of CITIES.trim().split(/, |\n/)) russianCities.set(...(entry.split('=') as [string, string]));
