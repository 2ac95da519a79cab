import { describe, expect, it } from 'vitest'
import { type StageContext, TASK_MS } from '../context.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'
import { poolRequests } from '../pool-requests.ts'

const KEYS = '/var/lib/limiquantix/pool-keys'

/** Uses a blank disk of the stage before. */
export function automaticUnlockStage(context: StageContext): void {
  const { disk, done, pool, remove, send, until } = poolRequests(context)

  describe('a pool with a key on its host', () => {
    it('is unlocked without its passphrase when the service starts', async () => {
      // The link by which an encrypted host is recognised, in place of an installation and its boots.
      await context.run('ln -sf "$(realpath /dev/limiquantix/state)" /dev/mapper/state')
      const source = { type: 'disk', disk: (await disk('enc-files')).id, encrypted: true }
      const secret = { passphrase: 'open sesame at night', unlockAutomatically: true }
      await done(send('/pools', { name: 'vault', source, ...secret }))
      expect((await pool('vault')).state.unlocksAutomatically).toBe(true)
      const pid = await context.run(SERVICE)
      await context.run(
        `systemctl stop limiquantixd && umount /run/limiquantix-pools/${(await pool('vault')).id}`,
        TASK_MS,
      )
      await context.run('cryptsetup close /dev/mapper/lqx-* && systemctl start --no-block limiquantixd', TASK_MS)
      await waitForRestart(context, pid)
      await until('vault', 'is online', ({ status }) => status === 'online')
    }, 900_000)

    it('has that key in one file, which is deleted with the pool', async () => {
      const file = `${KEYS}/${(await pool('vault')).id}`
      expect(await context.run(`stat -c %a ${file}`)).toBe('600')
      expect(await context.run(`grep -rlsFf ${file} /var /run || true`, TASK_MS)).toBe(file)
      expect(await context.run(`journalctl --no-pager | grep -cFf ${file} || true`, TASK_MS)).toBe('0')
      await remove('vault')
      expect(await context.run(`ls -A ${KEYS}`)).toBe('')
    }, 600_000)
  })
}
