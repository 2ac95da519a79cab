import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostSecurity } from '../../mgmt/src/host/security/security.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { EmulatedMachine } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { answerMedium, fromMedium, installed } from './medium-install.ts'
import { softwareTpm } from './tpm.ts'
import {
  compareVolumes,
  expectNotStored,
  expectOpenedByKey,
  expectOpenedByTpm,
  RECOVERY_KEY,
  typeSecrets,
} from './volumes.ts'

const FULL = process.env.FULL === '1'
const NAME = 'encryption'
const PASSWORD = 'chosen in the answer file'
const PASSPHRASE = 'open sesame at night'

const answers = (encryption: string) => `version: 1
hostName: vault
administrator: { password: ${PASSWORD} }
encryption: ${encryption}
after: power-off
`

/** An encrypted installation on a disk that is booted in machines with its own, another or no TPM. */
class Vault {
  readonly dir: string
  readonly disk: string
  machine: EmulatedMachine | undefined

  private constructor(dir: string) {
    this.dir = dir
    this.disk = join(dir, 'disk.qcow2')
  }

  static async make(): Promise<Vault> {
    const vault = new Vault(await machineDirectory(NAME))
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', vault.disk, '16G'])
    return vault
  }

  tpm(name: string): string[] {
    return softwareTpm(join(this.dir, name))
  }

  async install(encryption: string, tpm: string[]): Promise<string> {
    const medium = await answerMedium(this.dir, answers(encryption))
    return await fromMedium('encryption-install', this.disk, this.dir, [...medium, ...tpm], installed)
  }

  /** Boots it with the TPM of this name, and types these secrets at the prompts, one after the other. */
  async start(tpm: string | undefined, typed: readonly string[] = []): Promise<void> {
    // A TPM serves one machine: the previous one has to be off.
    if (this.machine !== undefined) expect(await this.machine.appliance.stop(240_000)).toBe(true)
    const [machine] = await Promise.all([
      EmulatedMachine.boot(NAME, { disk: this.disk, extraArgs: tpm === undefined ? [] : this.tpm(tpm) }),
      typed.length > 0 ? typeSecrets(this.dir, typed) : undefined,
    ])
    this.machine = machine
  }

  async run(command: string, deadlineMs = 60_000): Promise<string> {
    const { code, output } = (await this.machine?.sh(command, deadlineMs)) ?? { code: 1, output: 'no machine' }
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }

  async api(): Promise<{ client: ApiClient; path: string }> {
    if (this.machine === undefined) throw new Error('the machine did not start')
    const client = await ApiClient.connect(this.machine.url, this.machine.fingerprint)
    await client.login(PASSWORD)
    const { items } = await client.get<{ items: Host[] }>('/api/v1/hosts')
    return { client, path: `/api/v1/hosts/${items[0]?.id}/security` }
  }

  async security(): Promise<HostSecurity> {
    const { client, path } = await this.api()
    return await client.get<HostSecurity>(path)
  }

  /** The service's state of each volume, compared with cryptsetup's output. */
  async compare(): Promise<HostSecurity> {
    const security = await this.security()
    await compareVolumes(security, command => this.run(command))
    return security
  }
}

describe.runIf(FULL)('encryption unlocked by the TPM', () => {
  let vault: Vault
  let key = ''
  let failed = false
  const run = (command: string, deadlineMs?: number) => vault.run(command, deadlineMs)

  beforeAll(async () => {
    vault = await Vault.make()
  })
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await vault.machine?.saveArtifacts()
    await vault.machine?.off()
  }, 300_000)

  it('is installed without questions, and the recovery key is shown once', async () => {
    const shown = await vault.install('{ mode: tpm }', vault.tpm('tpm'))
    key = RECOVERY_KEY.exec(shown)?.[0] ?? ''
    expect(shown.split(key)).toHaveLength(2)
  }, 900_000)

  it('boots automatically in its machine, on encrypted volumes', async () => {
    expect(key).not.toBe('')
    await vault.start('tpm')
    await expectOpenedByTpm(await vault.compare(), run)
    expect(await vault.run('systemctl list-units --failed --plain --no-legend')).toBe('')
  }, 900_000)

  it('without its TPM asks for the recovery key, boots, and reports that the binding is broken', async () => {
    await vault.start(undefined, ['wrong-key-wrong-key', key])
    await expectOpenedByKey(await vault.compare(), run)
    const { client, path } = await vault.api()
    const refused = await client.call('POST', `${path}/actions/bind-tpm`, { body: { secret: key } })
    expect(refused.status).toBe(409)
  }, 900_000)

  it('has stored the key nowhere else', async () => {
    await expectNotStored(key, await vault.machine?.console(), run)
  })

  it('is bound to another TPM, and is unlocked automatically again', async () => {
    await vault.start('other-tpm', [key])
    expect((await vault.security()).tpmBinding).toBe('broken')
    const { client, path } = await vault.api()
    const bind = (secret: string) =>
      client.call<HostSecurity>('POST', `${path}/actions/bind-tpm`, { body: { secret }, timeoutMs: 300_000 })
    expect((await bind('not the key')).status).toBe(422)
    const bound = await bind(key)
    expect([bound.status, bound.body.tpmBinding]).toEqual([200, 'working'])
    await vault.compare()
    await vault.start('other-tpm')
    expect((await vault.security()).tpmBinding).toBe('working')
  }, 1_800_000)

  it('gets a new recovery key, which unlocks it, and the earlier one is invalid once that is confirmed', async () => {
    const { client, path } = await vault.api()
    const act = async <T>(action: string, body: object) => {
      const answer = await client.call<T>('POST', `${path}/actions/${action}`, { body, timeoutMs: 300_000 })
      expect(answer.status, answer.bytes.toString()).toBe(200)
      return answer.body
    }
    const renew = async () => (await act<{ recoveryKey: string }>('renew-recovery-key', { secret: null })).recoveryKey
    /** Whether a key unlocks the volume that is the second to get it, without the help of the TPM. */
    const opens = async (typed: string) => {
      const how = '--test-passphrase --disable-external-tokens --key-file -'
      const tried = await vault.machine?.sh(
        `printf %s '${typed}' | cryptsetup open ${how} /dev/disk/by-partlabel/local`,
        120_000,
      )
      return tried?.code === 0
    }
    const kinds = async () => (await vault.compare()).volumes.map(({ keys }) => [...keys].sort().join(' '))

    const unseen = await renew()
    const recoveryKey = await renew()
    expect(recoveryKey).toMatch(RECOVERY_KEY)
    expect(await kinds()).toEqual(['recovery recovery tpm', 'recovery recovery tpm'])
    expect([await opens(key), await opens(unseen), await opens(recoveryKey)]).toEqual([true, false, true])
    await act('confirm-recovery-key', { recoveryKey })
    expect(await kinds()).toEqual(['recovery tpm', 'recovery tpm'])
    expect(await run('ls -A /run/limiquantix/keys')).toBe('')
    await vault.start(undefined, [key, recoveryKey])
    expect((await vault.security()).volumes.map(({ openedBy }) => openedBy)).toEqual(['typed', 'typed'])
  }, 1_800_000)

  it('boots without a pool that lost its header, and does not change its content', async () => {
    const partition = '/dev/disk/by-partlabel/local'
    const content = () => run(`dd if=${partition} bs=1M skip=16 count=32 status=none | sha256sum`)
    // Both copies of the header. Then a user requests a reset that erases the disks.
    await run(`umount /srv/local && cryptsetup close local && dd if=/dev/zero of=${partition} bs=1M count=1 conv=fsync`)
    const before = await content()
    await run('echo erase >/var/lib/limiquantix/factory-reset')
    await vault.start('other-tpm')
    expect(await run('journalctl -b -o cat -k')).toContain('no factory reset')
    expect((await vault.machine?.sh('test -e /dev/limiquantix/local'))?.code).toBe(1)
    expect(await content()).toBe(before)
    const { client } = await vault.api()
    const { items } = await client.get<{ items: Pool[] }>('/api/v1/pools')
    expect(items[0]?.state.problem).toContain('is not mounted')
    // Nothing waited for it until the general timeout for disks.
    const moments = await run(
      'systemctl show -P ActiveEnterTimestampMonotonic local-fs.target && systemctl show -P UserspaceTimestampMonotonic',
    )
    const [end = Number.NaN, start = Number.NaN] = moments.split('\n').map(Number)
    expect((end - start) / 1e6).toBeLessThan(120)
  }, 900_000)
})

describe.runIf(FULL)('encryption unlocked by a passphrase', () => {
  it('asks for it at every boot, and accepts the recovery key instead', async () => {
    const vault = await Vault.make()
    const mode = `{ mode: passphrase, passphrase: ${PASSPHRASE} }`
    try {
      const shown = await vault.install(mode, [])
      const key = RECOVERY_KEY.exec(shown)?.[0] ?? ''
      expect(shown).not.toContain(PASSPHRASE)
      await vault.start(undefined, [PASSPHRASE])
      const security = await vault.compare()
      expect(security).toMatchObject({ tpmBinding: 'none' })
      for (const { keys } of security.volumes) expect([...keys].sort()).toEqual(['passphrase', 'recovery'])
      await vault.start(undefined, [key])
      expect((await vault.security()).volumes.map(({ openedBy }) => openedBy)).toEqual(['typed', 'typed'])
    } finally {
      await vault.machine?.off()
    }
  }, 2_400_000)
})
