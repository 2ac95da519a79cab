import { expect, it } from 'vitest'
import { parseManifest } from './manifest.rules.ts'

const [sha1, sha256] = ['A'.repeat(40), 'b'.repeat(64)]

it.each([
  ['VMware', `SHA1(a.ovf)= ${sha1}\r\nSHA256(disk (1).vmdk)= ${sha256}\n`],
  ['OpenSSL 3', `SHA1(./a.ovf)= ${sha1}\rSHA2-256(disk (1).vmdk)= ${sha256}`],
  ['BSD', `\uFEFFSHA1 (a.ovf) = ${sha1} \n\n# disks\nsha256 (disk (1).vmdk) = ${sha256}\n`],
  ['sha256sum', `${sha1}  a.ovf\n${sha256} *disk (1).vmdk\n`],
])('reads a manifest of %s', (_, text) => {
  expect(parseManifest(text)).toEqual({
    entries: [
      { file: 'a.ovf', algorithm: 'sha1', digest: 'a'.repeat(40) },
      { file: 'disk (1).vmdk', algorithm: 'sha256', digest: sha256 },
    ],
  })
})

it('names the first line that it cannot read', () => {
  expect(parseManifest(`SHA1(a.ovf)= ${sha1}\nSHA256(disk.vmdk)= abc\n`).badLine).toBe(2)
})
