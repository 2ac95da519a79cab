import { expect, it } from 'vitest'
import { busesFor, modelFor } from './devices.rules.ts'
import { guestNamed, OTHER } from './guest.rules.ts'

const named = (names: string[]) => guestNamed(names, { omitted: [], changed: [], actions: [] }) ?? OTHER

it.each([
  [['Debian GNU/Linux 8 (64-bit)', 'debian8_64Guest'], false],
  [['Debian GNU/Linux', 'debian7Guest'], false],
  [['Ubuntu 14.04.6 LTS', 'ubuntu64Guest'], false],
  [['Debian GNU/Linux 12 (64-bit)', 'debian8_64Guest'], true],
  [['Debian_64'], true],
  [['Ubuntu Linux (64-bit)', 'ubuntu64Guest'], true],
  [['Ubuntu 24.04'], true],
])('whether %j moves to VirtIO is %s', (names, isVirtio) => {
  const guest = named(names)
  const nic = { network: '', model: 'vmxnet3', mac: undefined, connected: true } as const
  expect([
    ...busesFor({ guest, firmware: 'bios', isOwnExport: false }, ['pvscsi']),
    modelFor(nic, guest, false),
  ]).toEqual(isVirtio ? ['virtio', 'virtio'] : ['pvscsi', 'vmxnet3'])
})

it.each([
  [['Red Hat Enterprise Linux 3 (32-bit)', 'rhel3Guest'], true],
  [['Red Hat Enterprise Linux 2.1', 'rhel2Guest'], true],
  [['Other 2.4.x Linux (32-bit)', 'other24xLinuxGuest'], true],
  [['Linux', 'other24xLinuxGuest'], true],
  [['Red Hat Enterprise Linux 9 (64-bit)', 'rhel3Guest'], undefined],
  [['CentOS 4/5/6/7 (64-bit)', 'centos64Guest'], undefined],
])('whether %j is too old for SATA is %s', (names, lacksAhci) => {
  expect(named(names).lacksAhci).toBe(lacksAhci)
})
