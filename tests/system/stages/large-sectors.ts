import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestImage } from '../guest-images.ts'
import { poolRequests } from '../pool-requests.ts'

export const SERIAL_4KN = 'SPARE-4KN'

/** A guest that has the BIOS copy its boot sector to the fourth sector of 512 bytes, and halts. */
const BOOT_CODE = [
  '31c08ec0bb007c', // ES:BX = 0:7C00
  'b9040030f6', // cylinder 0, head 0, sector 4
  'b80103cd13', // write one sector
  'f4ebfd',
]
const FILLER = { byte: 0x5a, from: 32, length: 400 }

/** Its size is no multiple of 4096. */
function guestDisk(): Buffer {
  const disk = Buffer.alloc(2 ** 20 + 512).fill(FILLER.byte, FILLER.from, FILLER.from + FILLER.length)
  disk.write(BOOT_CODE.join(''), 'hex')
  disk.write('55aa', 510, 'hex')
  return disk
}

/** Needs a blank disk with sectors of 4096 bytes, and the serial number `SERIAL_4KN`. */
export function largeSectorsStage(context: StageContext): void {
  describe('a 4Kn disk', () => {
    const pools = poolRequests(context)

    it.each(['disk', 'lvm-thin'])(
      'is a pool of the type %s, on which a guest boots and writes 512 bytes',
      { timeout: 900_000 },
      async type => {
        const disk = await pools.disk(SERIAL_4KN)
        expect(await context.run(`blockdev --getss ${disk.path}`)).toBe('4096')
        const source = type === 'disk' ? { type, disk: disk.id } : { type, disks: [disk.id] }
        await pools.done(pools.send('/pools', { name: type, source }))

        await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-sectors-'))
        const path = join(directory.path, 'writer.img')
        await writeFile(path, guestDisk())
        const image = await guestImage(context, { name: 'sector-writer', kind: 'disk', path })
        const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const, poolId: (await pools.pool(type)).id }]
        const vm = await context.createVm({ name: `on-${type}`, memoryMiB: 128, disks, start: true })
        const hasWritten = async () => /wr_bytes 512\b/.test(await context.virsh(`domblkstat ${vm.id} vda`))
        await until('the guest has written', hasWritten, { deadlineMs: GUEST_MS, everyMs: 3_000 })

        // Pausing flushes the disk.
        await context.act(vm.id, 'pause')
        const [, file] = /vda\s+(\S+)/.exec(await context.virsh(`domblklist ${vm.id}`)) ?? []
        for (const sector of [0, 3]) {
          const compare = `read -P ${FILLER.byte} ${sector * 512 + FILLER.from} ${FILLER.length}`
          await context.run(`qemu-io --read-only --force-share --nocache -c '${compare}' ${file}`)
        }
        await context.act(vm.id, 'stop')
        await context.deleteVm(vm.id)
        await pools.remove(type)
      },
    )
  })
}
