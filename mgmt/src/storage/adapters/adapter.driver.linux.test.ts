import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createLinuxAdapterDriver } from './adapter.driver.linux.ts'

async function readFrom(files: Record<string, string>) {
  const root = await mkdtemp(join(tmpdir(), 'lqx-adapters-'))
  onTestFinished(() => rm(root, { recursive: true }))
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), `${text}\n`)
  }
  return await createLinuxAdapterDriver(root).read()
}

test('Fibre Channel ports have their WWPNs, and a disk is listed once with its paths', async () => {
  const port = (host: number, disk: string, isUp: boolean) => ({
    [`fc_host/host${host}/port_name`]: `0x21000024ff0000${String(host).padStart(2, '0')}`,
    [`fc_host/host${host}/node_name`]: '0x20000024ff000000',
    [`fc_host/host${host}/port_state`]: isUp ? 'Online' : 'Linkdown',
    [`fc_host/host${host}/speed`]: isUp ? '16 Gbit' : 'unknown',
    [`scsi_disk/${host}:0:0:1/device/wwid`]: 'naa.6001',
    [`scsi_disk/${host}:0:0:1/device/state`]: isUp ? 'running' : 'transport-offline',
    [`scsi_disk/${host}:0:0:1/device/block/${disk}`]: '',
    [`block/${disk}/holders/dm-1`]: '',
  })
  const joined = { 'block/dm-1/dm/uuid': 'mpath-36001', 'block/dm-1/dm/name': '36001' }
  expect(await readFrom({ ...port(1, 'sdb', true), ...port(12, 'sdc', false), ...joined })).toMatchObject({
    adapters: [
      {
        addresses: ['21:00:00:24:ff:00:00:01'],
        nodeName: '20:00:00:24:ff:00:00:00',
        status: 'online',
        speed: '16 Gbit',
      },
      { addresses: ['21:00:00:24:ff:00:00:12'], status: 'offline', speed: null },
    ],
    disks: [
      {
        path: '/dev/mapper/36001',
        paths: [
          { adapter: 'host1', online: true },
          { adapter: 'host12', online: false },
        ],
      },
    ],
  })
})

test('a SAS adapter has the addresses of its own phys, not those of an expander', async () => {
  const { adapters } = await readFrom({
    'sas_host/host2': '',
    'sas_phy/phy-2:0/sas_address': '0x500605b000000001',
    'sas_phy/phy-2:1/sas_address': '0x500605b000000001',
    'sas_phy/phy-2:0:1/sas_address': '0x500605b0000000ff',
  })
  expect(adapters).toMatchObject([{ addresses: ['50:06:05:b0:00:00:00:01'], status: 'offline' }])
})
