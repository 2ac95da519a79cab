import { hash } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { expect, it } from 'vitest'
import type { Upload } from '../../mgmt/src/storage/storage.schema.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { fileServer } from '../../mgmt/src/testing/file-server.ts'
import { isoWith, tar } from '../../mgmt/src/testing/files.ts'
import { disk, drive, file, item, ovf, setting } from '../../mgmt/src/testing/ovf.ts'
import { vma } from '../../mgmt/src/testing/vma.ts'
import { ConsoleClient } from '../lib/console.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { sendBytes } from '../lib/upload.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'

/** The test guest with drivers for all devices, in the format of another product. */
async function guestAs(...format: string[]): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-import-'))
  try {
    const path = join(directory, 'disk')
    const convert = ['convert', '-f', 'qcow2', '-O', ...format, GUESTS.anyHardware, path]
    await exec('qemu-img', convert, { timeoutMs: TASK_MS })
    return await readFile(path)
  } finally {
    await rm(directory, { recursive: true })
  }
}

/** What each exported VM had, and the drivers that its guest uses here. */
const ALL_EXPORTS = [
  {
    os: 'rhel7_64Guest',
    controller: 'VirtualSCSI',
    driver: 'vmw_pvscsi',
    nics: { VmxNet3: 'vmxnet3', E1000: 'e1000' },
  },
  { os: 'rhel9_64Guest', controller: 'VirtualSCSI', firmware: 'efi', driver: 'ahci', nics: { E1000E: 'e1000e' } },
  { os: 'debian12_64Guest', controller: 'lsilogic', driver: 'virtio_blk', nics: { VmxNet3: 'virtio_net' } },
  { os: 'sles15_64Guest', controller: 'lsilogicsas', driver: 'mptsas', nics: { E1000E: 'e1000e' } },
  { os: 'rhel9_64Guest', controller: 'vmware.nvme.controller', driver: 'nvme', nics: { VmxNet3: 'vmxnet3' } },
  { os: 'rhel9_64Guest', controller: 'virtio-scsi', driver: 'virtio_scsi', nics: { virtio: 'virtio_net' } },
]
const EXPORTS = process.env.FULL === '1' ? ALL_EXPORTS : ALL_EXPORTS.slice(0, 3)

const macOf = (vm: number, nic: number) => `00:50:56:00:0${vm}:0${nic}`

function ovaOf({ os, controller, firmware = 'bios', nics }: (typeof EXPORTS)[number], index: number, vmdk: Buffer) {
  const adapters = Object.keys(nics).map((ResourceSubType, nic) =>
    item(10, 20 + nic, { Connection: 'LAN', ResourceSubType, Address: macOf(index, nic) }),
  )
  const descriptor = ovf({
    os: `ovf:id="1" vmw:osType="${os}"`,
    files: [file('f1', 'disk.vmdk'), file('f2', 'tools.iso')],
    disks: [disk('d1', 'ovf:fileRef="f1"', 64)],
    size: [item(3, 1, { VirtualQuantity: 1 }), item(4, 2, { VirtualQuantity: 384 })],
    items: [
      item(6, 3, { ResourceSubType: controller }),
      drive('d1', 10, { Parent: 3 }),
      item(15, 11, { HostResource: 'ovf:/file/f2' }),
      ...adapters,
      setting('firmware', firmware),
      setting('uuid', `421f245c-7fa8-60fa-6af6-a46351ced00${index}`),
    ],
  })
  return tar({ 'vm.ovf': descriptor, 'disk.vmdk': vmdk, 'tools.iso': isoWith({ label: 'TOOLS' }) })
}

function importStage(context: StageContext): void {
  const run = async (name: string, source: { uploadId: string } | { url: string; checksum: string }) => {
    const { id } = await context.network('nat')
    const choices = { networks: { LAN: id, vmbr0: id }, keepMacAddresses: true, keepBiosUuid: true, start: true }
    const accepted = await context.api.post<{ taskId: string }>('/api/v1/vms/actions/import', {
      name,
      ...source,
      ...choices,
    })
    await taskDone(context.api, accepted, TASK_MS)
  }

  /** What the guest reports about its hardware once it has booted. */
  const hardwareOf = async (name: string) => {
    const vm = await context.vm(name)
    using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
    // A key that is pressed earlier opens the menu of UEFI firmware, or of its boot loader.
    await serial.expect(/LQX-GUEST-READY/, GUEST_MS)
    await serial.prompt(GUEST_MS)
    const [text] = await serial.command('hardware', /disk=[\s\S]*\nserial=.*\r?\n/)
    await context.act(vm.id, 'stop')
    return {
      disks: [...text.matchAll(/disk=\S+ driver=(\S+)/g)].map(([, driver]) => driver),
      nics: Object.fromEntries(
        [...text.matchAll(/nic=\S+ driver=(\S+) .*mac=(\S+)/g)].map(([, driver, mac]) => [mac, driver]),
      ),
      uuid: /uuid=(\S+)/.exec(text)?.[1],
      serial: /serial=(.*)/.exec(text)?.[1]?.trim(),
    }
  }

  it('OVAs are imported, one of them compressed', async () => {
    const vmdk = await guestAs('vmdk', '-o', 'subformat=streamOptimized')
    for (const [index, exported] of EXPORTS.entries()) {
      const ova = ovaOf(exported, index, vmdk)
      const bytes = index === 0 ? gzipSync(ova, { level: 1 }) : ova
      const { id } = await context.api.post<Upload>('/api/v1/uploads', {
        name: `${index}.ova`,
        sizeBytes: bytes.length,
      })
      await sendBytes(context.api, id, bytes)
      await run(exported.driver, { uploadId: id })
    }
  }, 900_000)

  it.for(EXPORTS)(
    'a guest from $controller boots with $driver, and has its identity',
    { timeout: 600_000 },
    async exported => {
      const index = EXPORTS.indexOf(exported)
      expect(await hardwareOf(exported.driver)).toEqual({
        disks: [exported.driver],
        nics: Object.fromEntries(Object.values(exported.nics).map((driver, nic) => [macOf(index, nic), driver])),
        uuid: `5c241f42-a87f-fa60-6af6-a46351ced00${index}`,
        serial: `VMware-42 1f 24 5c 7f a8 60 fa-6a f6 a4 63 51 ce d0 0${index}`,
      })
    },
  )

  it('a guest boots from a Proxmox backup that the host downloads', async () => {
    const uuid = '6e51303b-e166-46c9-a269-63ed8b57f801'
    const config = `boot: order=scsi0\nmemory: 384\nostype: l26\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0
scsi0: local:vm-100-disk-0\nscsihw: lsi\nsmbios1: uuid=${uuid},serial=UFZFLTE=,base64=1\n`
    const content = zstdCompressSync(vma(config, { 'drive-scsi0': await guestAs('raw') }))
    await using server = await fileServer({ '/backup.vma.zst': { content } })
    await context.api.change('PUT', '/api/v1/settings/downloads', { allowPrivateAddresses: true })
    await run('proxmox', { url: `http://10.0.2.2:${server.port}/backup.vma.zst`, checksum: hash('sha256', content) })
    expect(await hardwareOf('proxmox')).toEqual({
      disks: ['sym53c8xx'],
      nics: { 'bc:24:11:00:00:01': 'virtio_net' },
      uuid,
      serial: 'PVE-1',
    })
    expect((await context.run('ls -A /srv/local/uploads')).trim()).toBe('')
  }, 600_000)
}

onContainer({ title: 'imported VMs', name: 'import', stages: [importStage] })
