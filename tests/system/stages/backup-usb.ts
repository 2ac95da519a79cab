import { text } from 'node:stream/consumers'
import type { Response } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { BackupTarget } from '../../../mgmt/src/backups/targets/target.schema.ts'
import type { UsbDisk } from '../../../mgmt/src/backups/usb/drive.schema.ts'
import { controlsOf } from '../../lib/controls.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../backup-requests.ts'
import { PASSWORD, type StageContext } from '../context.ts'
import { emulated } from '../emulated-machine.ts'
import { UsbDrive } from '../usb-drive.ts'

const SLOW_MS = 900_000
const soon = { deadlineMs: 180_000, everyMs: 2000 }
const TARGET = '/backup-targets/rotating'

/** Two USB drives take turns as one backup target. */
export function backupUsbStage(context: StageContext): void {
  describe('USB drives in rotation', { timeout: SLOW_MS }, () => {
    const requests = new BackupRequests(context)
    const { choose, click, fill } = controlsOf(context)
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
      await plugIn(drive)
      await context.visitor.page.goto('/backups?tab=targets')
      return drive
    }
    /** In the open dialog. */
    const format = async (name: string) => {
      const disk = (await disks())[0]?.id ?? ''
      const path = `/hosts/${hostId}/usb-drives/${encodeURIComponent(disk)}/actions/format`
      await expect(done(path, { confirm: 'yes' })).rejects.toThrow('will be lost')
      await click('Format…')
      await context.visitor.page.getByRole('alertdialog').getByRole('textbox').fill(disk)
      await click('Format')
      await fill('Drive name', name)
      expect(await disks()).toMatchObject([{ drive: expect.any(String), problem: null }])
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
      const { page } = context.visitor
      monday = await plugInNew('monday')
      await page.getByRole('button', { name: 'Add target' }).first().click()
      await fill('Name', 'rotating')
      await page.getByText('USB drives', { exact: true }).click()
      await format('monday')
      const [sheet] = await Promise.all([page.waitForEvent('download'), click('Download recovery sheet')])
      await fill(
        'Confirm the passphrase',
        /^Passphrase: (.+)$/m.exec(await text(await sheet.createReadStream()))?.[1] ?? '',
      )
      await click('Test and add')
      await page.getByRole('dialog').waitFor({ state: 'detached', timeout: SLOW_MS })
      await page.goto('about:blank')
      await uses('monday')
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
      tuesday = await plugInNew('tuesday')
      await choose('rotating', 'USB drives…')
      await format('tuesday')
      const { page } = context.visitor
      const isAddition = (each: Response) => each.url().endsWith('/drives') && each.status() === 202
      const [response] = await Promise.all([page.waitForResponse(isAddition), click('Add drive')])
      await requests.done(await response.json(), SLOW_MS)
      await page.goto('about:blank')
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
    })

    it('raises an alert when no drive was plugged in for two days', async () => {
      const schedule = { every: 'day', time: '02:00' }
      await requests.post('/backup-jobs', {
        name: 'nightly',
        backupTargetId: 'rotating',
        allVms: true,
        schedule,
        includeSettings: false,
      })
      await context.run('systemctl stop systemd-timesyncd; date --set="+2 days"')
      await context.api.login(PASSWORD)
      const titles = async () => (await get<{ items: { title: string }[] }>('/alerts')).items.map(({ title }) => title)
      await until('it is raised', async () => (await titles()).includes('No recent backup of on-usb'), soon)
      for (const path of ['/backup-jobs/nightly', TARGET])
        await until(`${path} is deleted`, () => context.api.change('DELETE', `/api/v1${path}`).then(() => true), soon)
      await requests.removeVm(vmId)
    })
  })
}
