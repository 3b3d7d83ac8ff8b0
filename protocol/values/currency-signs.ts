/**
 * The signs that people write beside an amount. They do not come from `Intl`, whose tables differ between runtimes.
 *
 * The state machine reads fair market values with them, so a change needs a numbered feature.
 */

/** Each entry is a currency code and its signs. */
const entries = [
  'AFN ؋|AMD ֏|AOA Kz|ARS $|AUD A$ $ AU$|AZN ₼|BAM KM|BBD $|BDT ৳',
  'BMD $|BND $|BOB Bs|BRL R$|BSD $|BWP P|BZD $|CAD CA$ $ C$|CHF Fr.',
  'CLP $|CNY CN¥ ¥|COP $|CRC ₡|CUC $|CUP $|CZK Kč|DKK kr|DOP $',
  'EGP E£|EUR € euros euro|FJD $|FKP £|GBP £|GEL ₾|GHS GH₵|GIP £|GNF FG',
  'GTQ Q|GYD $|HKD HK$ $|HNL L|HRK kn|HUF Ft|IDR Rp|ILS ₪|INR ₹',
  'ISK kr|JMD $|JPY ¥ 円 ￥|KGS ⃀|KHR ៛|KMF CF|KPW ₩|KRW ₩|KYD $',
  'KZT ₸|LAK ₭|LBP L£|LKR Rs|LRD $|MGA Ar|MMK K|MNT ₮|MUR Rs',
  'MXN MX$ $|MYR RM|NAD $|NGN ₦|NIO C$|NOK kr|NPR Rs|NZD NZ$ $|PEN S/. S/',
  'PHP ₱|PKR Rs|PLN zł|PYG ₲|RON lei|RUB ₽|RWF RF|SBD $|SEK kr',
  'SGD $|SHP £|SRD $|SSP £|STN Db|SYP £|THB ฿|TOP T$|TRY ₺',
  'TTD $|TWD NT$ $|UAH ₴|USD $ US$ U$S dollars|UYU $|VND ₫|XAF FCFA|XCD EC$ $|XCG Cg.',
  'XOF F\u202fCFA|XPF CFPF|ZAR R|ZMW ZK',
].flatMap((line) => line.split('|'))

/** The code and the signs of a currency, longest first. */
export const listSigns = (currency: string): string[] =>
  (entries.find((entry) => entry.startsWith(currency)) ?? currency)
    .split(' ')
    .sort((a, b) => b.length - a.length)
