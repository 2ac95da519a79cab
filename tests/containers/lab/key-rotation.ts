import { expect, it } from 'vitest'
import { CLUSTER_PORTS } from '../../../mgmt/src/cluster/tcp-ports.ts'
import type { ClusterKeys } from '../../../mgmt/src/cluster/trust/keys.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { SecretInfo } from '../../../mgmt/src/secrets/secrets.schema.ts'
import { SIGNING_SECRET, SMTP_LOGIN } from '../../../mgmt/src/testing/receivers.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUARD } from '../../system/guard.ts'
import type { Machine } from '../../system/machine.ts'
import { type ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'

const STATE = '/var/lib/limiquantix'
const KEPT = '/lab/shared/keys-of-bravo'
const OF_MEMBER = `${KEPT}/member`

async function rotate({ api }: ContainerHosts): Promise<void> {
  await taskDone(api, await api.post('/api/v1/cluster/actions/rotate-keys'), 2 * BUSY_MS)
}

/** Whether a port of this host responds to a client with the certificate in `directory`, which claims to be a host. */
async function accepts(machine: Machine, port: number, directory: string): Promise<boolean> {
  const caller = { id: 'host', name: 'system', role: 'administrator', via: 'token', address: '', requestId: '' }
  const request = `GET /version HTTP/1.0\\r\\nx-lqx-caller: ${Buffer.from(JSON.stringify(caller)).toString('base64url')}\\r\\n\\r\\n`
  const client = `openssl s_client -quiet -connect 127.0.0.1:${port} -cert ${directory}/cert.pem -key ${directory}/key.pem`
  return (await machine.sh(`printf '${request}' | timeout 20 ${client} 2>&1`)).output.includes('HTTP/1.')
}

/** Follows the stages that create notification channels and a second factor. */
export function keyChecks(hosts: ContainerHosts) {
  const run = async (machine: Machine, command: string) => {
    const { code, output } = await machine.sh(command)
    expect(code, output).toBe(0)
    return output
  }
  let earlierKey: string | undefined
  const { api, store, storePeers } = CLUSTER_PORTS
  const accepting = (directory: string) =>
    Promise.all([api, store, storePeers].map(port => accepts(hosts.first, port, directory)))
  const gossipKey = async (machine: Machine) =>
    /"encrypt_key": ?"(.+?)"/.exec((await machine.sh('cat /run/credentials/limiquantix-serf.service/*')).output)?.[1]

  async function expectEncrypted(): Promise<void> {
    const secrets = await hosts.list<SecretInfo>('settings/secrets')
    expect(secrets).toContainEqual(expect.objectContaining({ type: 'notification-secret', usedBy: 'mail' }))
    expect(secrets.filter(({ status }) => status !== 'encrypted')).toEqual([])
    const texts = [SIGNING_SECRET, SMTP_LOGIN.password, (await gossipKey(hosts.first)) ?? expect.fail('no gossip')]
    for (const machine of [hosts.first, hosts.machineOf(CHARLIE)]) {
      const found = await machine.sh(`grep -rlF ${texts.map(text => `-e '${text}'`).join(' ')} ${STATE}/`)
      expect(found.output.trim()).toBe('')
    }
    // The search finds a field beside them.
    const readable = await run(hosts.first, `grep -rlF ops@example.test ${STATE}/`)
    for (const store of ['/etcd/', '/state.db', '/cluster/copy-']) expect(readable).toContain(store)
  }

  return {
    async expectEncrypted(): Promise<void> {
      await expectEncrypted()
      await run(hosts.machineOf(BRAVO), `mkdir ${KEPT} && cp ${STATE}/cluster/*.pem ${KEPT}`)
    },
    /** After bravo was removed while it was off. The rotation waits for charlie. */
    async expectNotLockedOutYet(): Promise<void> {
      expect(await hosts.api.get('/api/v1/cluster/keys')).toMatchObject({ removedHosts: [BRAVO.name] })
      // With the key of the CA, a removed host could have issued the certificate of any member.
      await run(hosts.first, `mkdir ${OF_MEMBER} && cp ${STATE}/cluster/*.pem ${OF_MEMBER}`)
      expect(await accepting(KEPT)).toEqual([false, true, true])
      expect(await accepting(OF_MEMBER)).toEqual([true, true, true])
      earlierKey = await gossipKey(hosts.first)
    },
    /** After charlie has returned. */
    async untilRotated(): Promise<void> {
      const isRotated = async () => (await hosts.api.get<ClusterKeys>('/api/v1/cluster/keys')).removedHosts.length === 0
      await until('the keys are rotated', isRotated, { deadlineMs: 2 * BUSY_MS })
    },
    async expectLockedOut(): Promise<void> {
      const charlie = hosts.machineOf(CHARLIE)
      for (const directory of [KEPT, OF_MEMBER]) expect(await accepting(directory)).toEqual([false, false, false])
      expect(await accepting(`${STATE}/cluster`)).toEqual([true, true, true])
      const hasNewGossipKey = async () => {
        const [key, other] = await Promise.all([hosts.first, charlie].map(gossipKey))
        return key !== undefined && key !== earlierKey && key === other
      }
      await until('both use a new gossip key', hasNewGossipKey, soon)
      const there = await hosts.loggedIn(CHARLIE)
      await hosts.allOnline(there)
      await there.post('/api/v1/tokens', { name: 'rotated', role: 'viewer' })
      const { id } = await hosts.named<{ id: string; name: string }>('notification-channels', 'mail')
      expect(await there.post(`/api/v1/notification-channels/${id}/actions/test`)).toEqual({ error: null })
      await expectEncrypted()
    },
  }
}

/** For a protected VM on bravo. The stages that follow meet hosts and guards with rotated keys. */
export function guardedRotationStage(hosts: ContainerHosts, vms: ProtectedVms, protectedVm: () => Vm): void {
  it('a key rotation does not pause a protected VM', { timeout: 4 * BUSY_MS }, async () => {
    const bravo = hosts.machineOf(BRAVO)
    const vm = protectedVm()
    const pid = await processOf(bravo, vm)
    await rotate(hosts)
    await vms.untilProtected(vm, BRAVO.name)
    expect(await processOf(bravo, vm)).toBe(pid)
    expect((await bravo.sh(`journalctl --sync; journalctl --boot --unit=${GUARD}`)).output).not.toContain('pausing')
  })
}
