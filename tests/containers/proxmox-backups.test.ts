import { randomBytes } from 'node:crypto'
import { zstdCompressSync } from 'node:zlib'
import { expect, it } from 'vitest'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { mountPointOf } from '../../mgmt/src/storage/types/mount-point.ts'
import { digestOf } from '../../mgmt/src/testing/imports.ts'
import { vma } from '../../mgmt/src/testing/vma.ts'
import { actOnRow } from '../lib/flows.ts'
import { taskDone } from '../lib/tasks.ts'
import { type StageContext, TASK_MS } from '../system/context.ts'
import { startNfs } from './lab/nfs.ts'
import { onContainer } from './lab/suite.ts'

/** The disks repeat a pattern, so that their backups fit on a command line. */
const VMS = ['web', 'db'].map((name, index) => ({
  name,
  file: `vzdump-qemu-10${index}-2026_12_01-02_00_00.vma.zst`,
  mac: `bc:24:11:00:00:0${index}`,
  disk: Buffer.alloc(4 * 2 ** 20, randomBytes(31)),
}))

function backupsStage(context: StageContext): void {
  it('the backups in an NFS export become VMs with the same disks, and stay there', async () => {
    const { api, visitor } = context
    const { page } = visitor
    const poolId = async (name: string) => (await api.get<Pool>(`/api/v1/pools/${name}`)).id
    await taskDone(api, await api.post('/api/v1/pools', { name: 'pve', source: (await startNfs()).source }), TASK_MS)
    const folder = `${mountPointOf(await poolId('pve'))}/dump`
    for (const { name, file, mac, disk } of VMS) {
      const config = `name: ${name}\nnet0: virtio=${mac},bridge=vmbr0\nscsi0: local:disk,size=4M\n`
      const backup = zstdCompressSync(vma(config, { 'drive-scsi0': disk })).toString('base64')
      await context.run(`mkdir -p ${folder} && echo ${backup} | base64 -d > ${folder}/${file}`)
    }

    await page.goto('/pools')
    await actOnRow(page, 'pve', 'Import Proxmox backups…')
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('All VMs').check()
    await dialog.getByLabel('Pool for the disks').selectOption(await poolId('local'))
    await dialog.getByLabel('Network for vmbr0').selectOption((await context.network('nat')).id)
    await visitor.screenshot('proxmox backups')
    await dialog.getByRole('button', { name: 'Import', exact: true }).click()
    await page.waitForURL(/task=/)
    await taskDone(api, { taskId: new URL(page.url()).searchParams.get('task') ?? '' }, TASK_MS)

    for (const { name, mac, disk } of VMS) {
      const { disks, nics } = (await context.vm(name)).config
      expect(nics).toMatchObject([{ mac }])
      await context.run(`qemu-img convert -O raw /srv/local/volumes/${disks[0]?.volumeId}.qcow2 /run/disk.raw`)
      expect(await context.run(`head -c ${disk.length} /run/disk.raw | sha256sum`)).toContain(digestOf(disk))
    }
    expect((await context.run(`ls ${folder}`)).trim().split(/\s+/)).toEqual(VMS.map(({ file }) => file))
    expect((await context.run('ls -A /srv/local/uploads')).trim()).toBe('')
  }, 600_000)
}

onContainer({ title: 'Proxmox backups', name: 'proxmox', browser: true, stages: [backupsStage] })
