import { expect, it } from 'vitest'
import { formatDuration, nameFromFile } from './text.ts'

it.each([
  [0.42, '0.4 s'],
  [59, '59 s'],
  [60, '1 min'],
  [725, '12 min 5 s'],
  [3600, '1 h'],
  [277_200, '3 d 5 h'],
  [-1, '–'],
])('shows %d seconds as %s', (seconds, text) => expect(formatDuration(seconds)).toBe(text))

it.each([
  ['debian-13.1.0-amd64-netinst.iso', 'debian-13.1.0-amd64-netinst'],
  ['My Disk (1).QCOW2', 'My-Disk-1'],
  ['haos_ova-16.2.qcow2.xz', 'haos_ova-16.2'],
  ['../../etc/passwd', 'etc-passwd'],
  ['日本.img', 'image'],
])('makes a name of %s', (file, name) => {
  expect(nameFromFile(file)).toBe(name)
})
