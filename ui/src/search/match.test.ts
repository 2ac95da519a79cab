import { expect, it } from 'vitest'
import { matcher } from './match.ts'

const finds = (query: string) =>
  matcher(query)('web-5 52:54:00:19:ab:07 10.10.0.4 2001:db8::dc', '01db34f7-5c1e-7000-8000-0123456789ab')

it.each([
  '',
  'WEB 10.10',
  '52-54-00-19-AB-07',
  '52-54-0',
  'ab-07',
  'ab:07',
  'web 5',
  'db8::',
  '5254.0019.ab07',
  '525400-19ab07',
  '52540019AB07',
  '01db34f7',
])('finds by "%s"', query => expect(finds(query)).toBe(true))

it.each(['db', 'ab', 'dc', 'web 7', '01db34f', 'web shop', '52-54-01', '52.54'])('does not find by "%s"', query =>
  expect(finds(query)).toBe(false),
)
