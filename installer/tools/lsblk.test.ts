import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { type DiskSources, inspectDisks } from './lsblk.ts'

const PRINTED = readFileSync(new URL('../fixtures/lsblk-2.41-machine.json', import.meta.url), 'utf8')

/** The recorded machine, whose devices are unknown to udev. */
const machine = (...unknown: string[]): DiskSources => ({
  waitForUdev: async () => unknown.length === 0,
  areKnown: async devices => !devices.some(device => unknown.includes(device)),
  list: async () => PRINTED,
  names: async () => new Map(),
  volumeGroups: async () => new Map([['mDO3Wf-LLIp-mtnL-JuqR-tOvl-pkb8-H3rx8Y', 'data']]),
  remoteNamespaces: async () => [],
})

it('a disk that udev does not finish probing is left out, and does not block the others', async () => {
  const all = (await inspectDisks(machine())).disks.map(({ path }) => path)
  // It would seem to be empty.
  for (const [unknown, disk] of [
    ['/dev/sde', '/dev/sde'],
    ['/dev/sdi4', '/dev/sdi'],
  ] as const) {
    const { disks, unread } = await inspectDisks(machine(unknown))
    expect(disks.map(({ path }) => path)).toEqual(all.filter(path => path !== disk))
    expect(unread).toEqual([disk])
  }
})

it('asks LVM to which volume group a disk belongs', async () => {
  expect((await inspectDisks(machine())).disks.find(({ path }) => path === '/dev/sda')?.partOf).toEqual([
    'LVM2_member data',
  ])
})

it('a remote NVMe namespace has its own transport, and only the link with its WWID', async () => {
  const path = '/dev/nvme0n1'
  const links = ['nvme-Array_1234', 'nvme-Array_1234_1', 'nvme-eui.01'].map(name => `/dev/disk/by-id/${name}`)
  const names = async () => new Map([[path, links]])
  const { disks } = await inspectDisks({ ...machine(), names, remoteNamespaces: async () => [path] })
  expect(disks.filter(({ transport }) => transport === 'nvme-tcp')).toMatchObject([{ path, links: [links[2]] }])
})
