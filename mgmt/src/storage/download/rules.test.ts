import { expect, it } from 'vitest'
import { isPublicAddress } from '../../core/lib/ip.ts'
import { checksumFor, parseChecksum } from './checksum.rules.ts'
import { filteredLookup } from './filtered-lookup.ts'

const ONE = 'a'.repeat(64)
const ZERO = '0'.repeat(64)
const OTHER = 'B'.repeat(128)

it.each(['93.184.215.14', '2606:2800:21f:cb07:6820:80da:af6b:8b2c', '::ffff:93.184.215.14', '64:ff9b::5db8:d70e'])(
  '%s is a public address',
  address => expect(isPublicAddress(address)).toBe(true),
)

it.each([
  ...['127.0.0.1', '10.1.2.3', '172.31.0.1', '192.168.1.1', '169.254.169.254', '100.64.0.1', '0.0.0.0', '224.0.0.1'],
  ...['255.255.255.255', '::', '::1', 'fe80::1%eth0', 'fd00:ec2::254', 'ff02::1', '::ffff:127.0.0.1', '::ffff:a00:1'],
  ...['64:ff9b::7f00:1', '2002:7f00:1::', '2001:db8::1', '::127.0.0.1', 'nonsense:'],
])('%s is not', address => expect(isPublicAddress(address)).toBe(false))

it('connects only to the allowed addresses of a name', async () => {
  const names: Record<string, string[]> = {
    'two.example': ['10.0.0.1', '93.184.215.14'],
    'inside.example': ['10.0.0.1', 'fd00::1'],
  }
  const lookup = filteredLookup(
    (name, _, callback) => {
      const found = (names[name] ?? []).map(address => ({ address, family: address.includes(':') ? 6 : 4 }))
      callback(null, found)
    },
    isPublicAddress,
    address => new Error(address),
  )
  const ask = (name: string, all: boolean) =>
    new Promise((resolve, reject) => {
      lookup(name, { all }, (error, found) => (error === null ? resolve(found) : reject(error)))
    })
  expect(await ask('two.example', true)).toEqual([{ address: '93.184.215.14', family: 4 }])
  expect(await ask('two.example', false)).toBe('93.184.215.14')
  await expect(ask('inside.example', true)).rejects.toThrow('10.0.0.1')
  await expect(ask('inside.example', false)).rejects.toThrow('10.0.0.1')
})

it.each([
  [ONE, 'sha256'],
  [` SHA256: ${ONE.toUpperCase()}\n`, 'sha256'],
  [`sha512=${OTHER}`, 'sha512'],
  [`${ONE}  debian.iso`, 'sha256'],
  [`SHA256 (debian.iso) = ${ONE}`, 'sha256'],
  [(ONE.match(/../g) ?? []).join(' '), 'sha256'],
])('takes the checksum %j', (text, algorithm) => {
  const digest = algorithm === 'sha256' ? ONE : OTHER.toLowerCase()
  expect(parseChecksum(text)).toEqual({ algorithm, digest })
})

it.each(['', 'abc', 'a'.repeat(32), 'g'.repeat(64)])('does not take %j for a checksum', text => {
  expect(parseChecksum(text)).toBeUndefined()
})

it.each([
  ['sha256sum', `${'0'.repeat(64)}  other.img\r\n${ONE} *my image.img\r\n`],
  ['BSD, signed', `-----BEGIN PGP SIGNED MESSAGE-----\n\n# my image.img: 5 bytes\nSHA256 (my image.img) = ${ONE}\n`],
  ['paths', `${'0'.repeat(64)}  ./other.img\n${ONE}  ./amd64/my image.img\n`],
  ['one file of another name', `${ONE}  my-image-build-18.img\n`],
  ['nothing but digits', `${ONE}\n`],
])('finds the checksum of a file in a list: %s', (_, list) => {
  expect(checksumFor('my image.img', list)).toEqual({ algorithm: 'sha256', digest: ONE })
})

it('ignores the checksum of another file', () => {
  expect(checksumFor('c', `${ONE}  a\n${ONE}  b\n`)).toBeUndefined()
  expect(checksumFor('c', '<html>404</html>')).toBeUndefined()
})

it.each([
  ['beside it', '/v1/disk.img', '/v1/SUMS', `${ONE}  disk.img\n${ZERO}  arm64/disk.img`],
  ['in a folder below', '/v1/amd64/disk.img', '/v1/SUMS', `${ONE}  ./amd64/disk.img\n${ZERO}  disk.img`],
  ['in a folder of the same name', '/a/disk.img', '/a/SUMS', `${ONE}  disk.img\n${ZERO}  a/disk.img`],
  ['on another server', '/v1/amd64/disk.img', '/SUMS', `${ONE} *amd64\\disk.img\n${ZERO} *arm64\\disk.img`],
  ['under the path of its build', '/v1/disk.img', '/v1/SUMS', `${ONE}  /out/disk.img\n${ZERO}  /out/other.img`],
])('a file %s is told from its namesakes', (_, path, listPath, list) => {
  expect(checksumFor(path, list, { of: 'folder', listPath })?.digest).toBe(ONE)
})

it('a namesake does not stand in for a file that the list lacks', () => {
  const list = `${ZERO}  other.img\n${ZERO}  arm64/disk.img`
  expect(checksumFor('/v1/disk.img', list, { of: 'folder', listPath: '/v1/SUMS' })).toBeUndefined()
})
