import { describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { BackupTarget } from '../../../mgmt/src/backups/targets/target.schema.ts'
import type { UsbDisk } from '../../../mgmt/src/backups/usb/drive.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../backup-requests.ts'
import type { StageContext } from '../context.ts'
import { emulated } from '../emulated-machine.ts'
import { UsbDrive } from '../usb-drive.ts'

const SLOW_MS = 900_000
const soon = { deadlineMs: 180_000, everyMs: 2000 }
const passphrase = 'passphrase-of-the-usb-drives'
const TARGET = '/backup-targets/rotating'

/** Two USB drives take turns as one backup target. */
export function backupUsbStage(context: StageContext): void {
  describe('USB drives in rotation', { timeout: SLOW_MS }, () => {
    const requests = new BackupRequests(context)
    const get = <T>(path: string) => context.api.get<T>(`/api/v1${path}`)
    const done = (path: string, body?: object) => requests.done(requests.post(path, body), SLOW_MS)
    const backups = async () => (await get<{ items: Backup[] }>('/backups?backupTargetId=rotating')).items
    const uses = (name: string | undefined) =>
      until(
        `the target uses ${name ?? 'no drive'}`,
        async () => (await get<BackupTarget>(TARGET)).state.drives?.find(({ isInUse }) => isInUse)?.name === name,
        soon,
      )
    let [hostId, vmId] = ['', '']
    let monday: UsbDrive
    let tuesday: UsbDrive

    const disks = async () => (await get<{ items: UsbDisk[] }>(`/hosts/${hostId}/usb-drives`)).items
    const plugIn = async (drive: UsbDrive) => {
      await drive.plugInto(emulated(context.machine))
      return await until('the host lists the drive', async () => (await disks()).find(each => each.contents), soon)
    }
    const pullOut = async (drive: UsbDrive) => {
      await drive.pullOutOf(emulated(context.machine))
      await until('the drive is gone', async () => (await disks()).length === 0, soon)
    }
    const plugInNew = async (name: string) => {
      // The least that XFS takes is 300 MiB.
      const drive = await UsbDrive.make(name, {}, 400)
      await drive.layBeside(emulated(context.machine))
      const { id: disk } = await plugIn(drive)
      const format = `/hosts/${hostId}/usb-drives/${encodeURIComponent(disk)}/actions/format`
      await expect(done(format, { confirm: 'yes' })).rejects.toThrow('will be lost')
      const { id } = await done(format, { confirm: disk })
      expect(await disks()).toMatchObject([{ drive: id, problem: null }])
      return { drive, member: { id, name } }
    }
    const backUp = async () => {
      const { log } = await done(`/vms/${vmId}/actions/back-up`, { backupTargetId: 'rotating' })
      return /^Reading (.*) blocks of/m.exec(log)?.[1]
    }
    /** Waits until the target has been measured after a backup. */
    const eject = () => until('it is ejected', () => done(`${TARGET}/actions/eject`), soon)

    it('formats a drive only when that is confirmed, and backs up to it', async () => {
      hostId = (await get<{ items: { id: string }[] }>('/hosts')).items[0]?.id ?? ''
      vmId = (await context.createVm({ name: 'on-usb', disks: [{ sizeGiB: 1, bus: 'virtio' }] })).id
      const { drive, member } = await plugInNew('monday')
      monday = drive
      await done('/backup-targets', {
        name: 'rotating',
        passphrase,
        location: { type: 'usb', hostId, drives: [member] },
      })
      expect(await backUp()).toBe('all')
    })

    it('ejects it, and then says which drive to plug in', async () => {
      await eject()
      expect(await context.run('lsblk --noheadings --output TRAN')).not.toContain('usb')
      expect(await context.run('cat /proc/1/mounts')).not.toContain('/usb-')
      await pullOut(monday)
      expect((await get<BackupTarget>(TARGET)).state.status).toBe('unavailable')
      await expect(backUp()).rejects.toThrow(/Plug in .*monday/)
    })

    it('continues on a second drive, which is pulled out without notice', async () => {
      const { drive, member } = await plugInNew('tuesday')
      tuesday = drive
      await done(`${TARGET}/drives`, member)
      expect(await backups()).toEqual([])
      expect(await backUp()).toBe('all')
      await pullOut(tuesday)
      await uses(undefined)
    })

    it('reads only the changes for a drive that returns, and has lost nothing', async () => {
      for (const [name, drive] of Object.entries({ monday, tuesday })) {
        await plugIn(drive)
        await uses(name)
        expect(await backUp()).toBe('the changed')
        await until('both backups are listed', async () => (await backups()).length === 2, soon)
        await done(`${TARGET}/actions/verify`)
        await eject()
        await pullOut(drive)
      }
      await context.api.change('DELETE', `/api/v1${TARGET}`)
      await requests.removeVm(vmId)
    })
  })
}
