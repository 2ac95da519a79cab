import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { resumeHost } from './saved-host.ts'

/** Without a superblock, xfs_repair searches the whole partition for a copy. */
const REPAIR_MS = 240_000

/** Faulty memory or disks can damage file systems beyond what a journal repairs. */
describe.runIf(process.env.FULL === '1')('a host whose file systems are damaged', () => {
  let machine: EmulatedMachine
  let api: ApiClient
  let sha256: string
  let failed = false

  const run = async (command: string) => {
    const { code, output } = await machine.sh(command, REPAIR_MS)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }

  beforeAll(async () => {
    machine = await resumeHost('damage')
    api = await ApiClient.connect(machine.url, machine.fingerprint)
    await api.login(PASSWORD)
    const image = await uploadImage(api, { name: 'stays', kind: 'iso', path: GUESTS.grubRescue })
    sha256 = image.state.sha256
    // Two files in the same block, which e2fsck does not repair without confirmation; and a pool without a superblock.
    // Frozen, so that nothing overwrites the damage.
    await run(`cd /var && echo one >one && echo two >two && sync && fsfreeze -f /srv/local && fsfreeze -f /var
      state=$(readlink -f /dev/limiquantix/state) pool=$(readlink -f /dev/limiquantix/local)
      debugfs -w -R 'copy_inode /one /two' $state && debugfs -w -R 'ssv state 2' $state
      dd if=/dev/zero of=$pool bs=4096 count=1 conv=notrunc && sync $state $pool`)
    await machine.appliance.off()
    machine = await EmulatedMachine.boot('damage', { disk: machine.disk })
    api = await ApiClient.connect(machine.url, machine.fingerprint)
  }, 1_800_000)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await machine?.saveArtifacts()
    await machine?.off()
  }, 300_000)

  it('has its state repaired before it is used, and keeps its settings', async () => {
    expect(await run("journalctl -b -o cat -u 'systemd-fsck@dev-limiquantix-state'")).toContain(
      'FILE SYSTEM WAS MODIFIED',
    )
    expect(await run('dumpe2fs -h /dev/limiquantix/state')).toMatch(/^Filesystem state: +clean$/m)
    expect(await run('systemctl is-failed systemd-fsck@dev-limiquantix-state || :')).not.toContain('failed')
    await api.login(PASSWORD)
    expect(await run('hostname')).toBe(HOST_NAME)
  })

  it('reports that its pool is missing, and recovers it as described in the manual', async () => {
    const pool = async () => (await api.get<{ items: Pool[] }>('/api/v1/pools')).items[0]
    expect((await pool())?.state.problem).toContain('is not mounted')
    const mount = 'systemctl start srv-local.mount'
    const { code, output } = await machine.sh(`xfs_repair /dev/limiquantix/local; ${mount}`, REPAIR_MS)
    // The damage is larger than what mounting, which replays the log, repairs.
    expect(code, output).not.toBe(0)
    await run(`xfs_repair -L /dev/limiquantix/local && ${mount}`)
    expect((await pool())?.state.problem).toBeNull()
    expect(await run('sha256sum /srv/local/images/*')).toContain(sha256)
  })
})
