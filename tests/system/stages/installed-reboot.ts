import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { onEsp } from '../installed-host.ts'
import { plugDisk } from '../plugged-disk.ts'
import { rebootStage } from './reboot.ts'

/** Gives a VM that is off a disk in a new pool, with random data. */
async function diskOnLvm(context: StageContext, vm: Vm): Promise<{ poolId: string; sum: string }> {
  const make = async (path: string, body: object) => {
    const accepted = await context.api.post<{ taskId: string; resourceId: string }>(path, body)
    await taskDone(context.api, accepted, TASK_MS)
    return accepted.resourceId
  }
  const disk = await plugDisk(context, 'rebooted', 2048)
  const poolId = await make('/api/v1/pools', { name: 'thin', source: { type: 'lvm-thin', disks: [disk.id] } })
  const volumeId = await make('/api/v1/volumes', { name: 'on-lvm', sizeBytes: 16 * 2 ** 20, poolId })
  await make(`/api/v1/vms/${vm.id}/disks`, { volumeId, bus: 'virtio' })
  const { state } = await context.api.get<Volume>(`/api/v1/volumes/${volumeId}`)
  const device = state.files[0]
  await context.run(`dd if=/dev/urandom of=${device} bs=1M count=16 conv=fsync`)
  const [sum = ''] = (await context.run(`sha256sum ${device}`)).split(' ')
  return { poolId, sum }
}

/** The reboot, with what needs firmware, disks and the image's kernel. */
export function installedRebootStage(context: StageContext): void {
  let thin: Awaited<ReturnType<typeof diskOnLvm>> | undefined

  describe('before a reboot', () => {
    it('the guest gets a disk on LVM-thin', async () => {
      thin = await diskOnLvm(context, await context.vm('guest'))
    }, 300_000)
  })

  rebootStage(context)

  describe('after it, the host', () => {
    it('gives the guest its data on LVM-thin', async () => {
      using serial = await guestConsole(context, await context.vm('guest'))
      const [, sum] = await serial.command('sh sha256sum </dev/vdb', /\b([0-9a-f]{64})\b/, GUEST_MS)
      expect(sum).toBe(thin?.sum)
      const pool = await context.api.get<Pool>(`/api/v1/pools/${thin?.poolId}`)
      expect(pool.state).toMatchObject({ status: 'online', problem: null })
    })

    it('applies the selected keyboard layout before a user types', async () => {
      // Where an American keyboard has y.
      expect(await context.run('dumpkeys --keys-only | grep "keycode  21 ="')).toMatch(/= \+?z/)
    })

    it('sends DHCP responses with checksums, which old guests require', async () => {
      const { state } = await context.network('nat')
      expect(await context.run(`tc filter show dev ${state.bridge} egress`)).toContain('csum')
    })

    it('keeps the time zone, before any program reads it', async () => {
      expect(await context.run('date +%z')).toBe('+0545')
    })

    it('also confirms a version whose boot attempts the firmware does not let the boot loader count', async () => {
      const unit = 'limiquantix-health-uncounted.service'
      // This boot requested it, and it had nothing to do.
      expect(await context.run(`systemctl show --property=Result --value ${unit}`)).toBe('exec-condition')
      const name = (await context.run(onEsp('ls EFI/Linux'))).replace(/\.efi$/, '')
      await context.run(onEsp(`mv EFI/Linux/${name}.efi EFI/Linux/${name}+3-0.efi`))
      await context.run(`systemctl start ${unit}`)
      expect(await context.run(onEsp('ls EFI/Linux'))).toBe(`${name}.efi`)
      expect(await context.run("cat /sys/firmware/efi/efivars/LoaderEntryDefault-* | tr -d '\\0'")).toContain(
        `${name}.efi`,
      )
    })
  })
}
