import { expect, test } from 'vitest'
import { normaliseEmail, normalisePhone, normalisePostalAddress } from './contact.ts'

test.each([
  [' Ann.Lee+Gala@Example.ORG\r\n', 'ann.lee+gala@example.org'],
  ['\u200Eann@example.org\u00A0', 'ann@example.org'],
  ['ann@Bücher.example', 'ann@xn--bcher-kva.example'],
  ['ann@XN--BCHER-KVA.example', 'ann@xn--bcher-kva.example'],
  ['JOSE\u0301@example.org', 'josé@example.org'],
  ['用户＠例子。测试', '用户@xn--fsqu00a.xn--0zwm56d'],
  ['O’Brien@example.org', "o'brien@example.org"],
])('the address %j has one spelling', (input, value) => {
  expect(normaliseEmail(input)).toEqual({ ok: true, value })
  expect(normaliseEmail(value)).toEqual({ ok: true, value })
})

test.each([
  ['ann@example.org\r\nBcc: eve@example.org', /line break/],
  ['ann\u2028@example.org', /line break/],
  ['Ann <ann@example.org>', /without spaces/],
  ['ann@example.org,eve@example.org', /one e-mail address/],
  ['', /one e-mail address/],
  ['ann', /one e-mail address/],
  ['eve,ann@example.org', /before the @/],
  ['"ann"@example.org', /before the @/],
  ['ann..lee@example.org', /before the @/],
  ['an\0n@example.org', /before the @/],
  ['=?utf-8?q?eve?=@example.org', /before the @/],
  ['ann@example', /domain/],
  ['ann@example..org', /domain/],
  ['ann@example.org/path', /domain/],
  ['ann@ex%61mple.org', /domain/],
  ['ann@192.0.2.1', /domain/],
  [`${'a'.repeat(65)}@example.org`, /at most/],
])('the address %j is refused', (input, fault) => {
  expect(normaliseEmail(input)).toEqual({ ok: false, fault: expect.stringMatching(fault) })
})

test.each([
  ['+1 (202) 555-0143', '+1 (202) 555-0143'],
  ['(+34) 600.12.34.56', '(+34) 600.12.34.56'],
  ['\u202A+44\u00A0(0)20  7946\u20110958\u202C', '+44 (0)20 7946-0958'],
  ['\u202D(202) 555-0143\u202C', '(202) 555-0143'],
  ['Cell: (202) 555-0143', '(202) 555-0143'],
  ['202-555-0120 (home), 202-555-0143 (mobile)', '202-555-0143'],
  ['030/123456 ext. 12', '030/123456 ext. 12'],
  ['０３ー１２３４ー５６７８', '03-1234-5678'],
  ['٠٥٠١٢٣٤٥٦٧', '٠٥٠١٢٣٤٥٦٧'],
])('the phone number %j is accepted', (input, value) => {
  expect(normalisePhone(input)).toEqual({ ok: true, value })
})

test.each(['123', 'call me', '555\n0143', '=1+12345', '1'.repeat(25)])(
  'the phone number %j is refused',
  (input) => {
    expect(normalisePhone(input).ok).toBe(false)
  },
)

test('a postal address keeps its lines and its script, and has no hidden characters', () => {
  expect(normalisePostalAddress(' 東京都千代田区 1-1 \r\n\r\nc/o <Ann>\t4º ')).toEqual({
    ok: true,
    value: '東京都千代田区 1-1\nc/o <Ann> 4º',
  })
  for (const input of ['\n', 'x'.repeat(501), 'Main St\u001B[2J'])
    expect(normalisePostalAddress(input).ok).toBe(false)
})
