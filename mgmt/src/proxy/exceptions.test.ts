import { expect, it } from 'vitest'
import { isException } from './exceptions.ts'
import { ProxyUpdate } from './proxy.schema.ts'

it.each([
  ['example.org', 'https://example.org/a', 'https://notexample.org/a'],
  ['.Example.org', 'https://files.example.org./a', 'https://example.org.test/a'],
  ['*.example.org', 'http://a.b.example.org/', 'http://example.net/'],
  ['example.org:443', 'https://example.org/', 'http://example.org/'],
  ['bücher.example', 'https://xn--bcher-kva.example/', 'https://bucher.example/'],
  ['192.0.2.5', 'http://192.0.2.5:8080/', 'http://192.0.2.50/'],
  ['192.0.2.0/25', 'http://192.0.2.127/', 'http://192.0.2.128/'],
  ['2001:db8:0::1', 'http://[2001:db8::1]/', 'http://[2001:db8::2]/'],
  ['2001:db8::/32', 'http://[2001:db8:1::1]/', 'http://example.org/'],
])('the exception %s includes %s, but not %s', (exception, inside, outside) => {
  expect([inside, outside].map(url => isException(new URL(url), [exception]))).toEqual([true, false])
})

it('"*" includes everything', () => expect(isException(new URL('http://example.org'), ['*'])).toBe(true))

it('a list is taken as it is written in no_proxy', () => {
  const { exceptions } = ProxyUpdate.parse({ url: 'proxy:3128', exceptions: ['localhost, .lan;10.0.0.0/8', '.lan'] })
  expect(exceptions).toEqual(['localhost', '.lan', '10.0.0.0/8'])
})

it.each(['10.*', '10.0.0.0/33', '10.0/8', '999.0.0.0/8', 'cafe/8', 'http://example.org'])(
  '%s is refused',
  exception => {
    expect(ProxyUpdate.safeParse({ url: 'proxy:3128', exceptions: [exception] }).success).toBe(false)
  },
)
