import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { newId } from '../core/lib/id.ts'
import { ORIGIN } from '../core/store/replicated/messages.ts'
import { type Endpoint, etcdClient, toBase64 } from '../system/etcd/client.ts'
import type { MemberSettings } from '../system/etcd/member.config.ts'
import { type MemberProcess, processMember } from '../system/etcd/member.process.ts'
import { memberStatus } from '../system/etcd/members.ts'
import { clusterCertificates } from './cluster-ca.ts'
import { unpacked } from './debian-tools.ts'
import { freePorts } from './ports.ts'

/** Directory with etcd and serf, which are downloaded the first time. */
export const clusterTools = (): Promise<string> => unpacked('cluster-tools.sh')

/** Empties etcd for the next test. The revisions of its store begin at 0 again. */
export async function resetEtcd(endpoint: Endpoint): Promise<void> {
  const client = etcdClient()
  const Revision = z.object({ header: z.object({ revision: z.coerce.number() }) })
  const all = { key: toBase64('\0'), range_end: toBase64('\0') }
  const { header } = await client.call(endpoint, 'kv/deleterange', all, Revision)
  const origin = { key: toBase64(ORIGIN), value: toBase64(`${-header.revision - 1}`) }
  await client.call(endpoint, 'kv/put', origin, Revision)
  client.close()
}

export interface TestMember {
  readonly endpoint: Endpoint
  readonly settings: MemberSettings
  readonly runner: MemberProcess
  /** Kills it without notice. */
  kill(): Promise<void>
}

export interface TestClusterOptions {
  /** With certificates, as in a real cluster. */
  secure?: boolean
  limitBytes?: number
  /** A killed process keeps its writes, because the kernel has them, so only measurements wait for the disk. */
  isDurable?: boolean
}

/** Members of one cluster, on the loopback interface and without data. */
export async function etcdMembers(
  count: number,
  { secure = false, limitBytes, isDurable = false }: TestClusterOptions = {},
) {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-etcd-'))
  const program = join(await clusterTools(), 'etcd')
  const ports = await freePorts(count * 2)
  const url = (port: number | undefined) => `${secure ? 'https' : 'http'}://127.0.0.1:${port}`
  const hosts = Array.from({ length: count }, (_, index) => ({
    hostId: newId(),
    client: url(ports[index * 2]),
    peerUrl: url(ports[index * 2 + 1]),
  }))
  const peers = hosts.map(({ hostId, peerUrl }) => ({ hostId, peerUrl }))
  const ids = hosts.map(({ hostId }) => hostId)
  const tls = secure ? await clusterCertificates(directory, ids) : undefined
  const token = newId()
  const members = hosts.map(({ hostId, client, peerUrl }): TestMember => {
    const runner = processMember(program, {
      dataDir: join(directory, hostId),
      listen: { client, peer: peerUrl },
      isVolatile: !isDurable,
      tls: tls?.(hostId),
      ...(limitBytes === undefined ? {} : { limitBytes }),
    })
    return {
      endpoint: { url: client, hostId },
      settings: { hostId, token, peers, joins: false },
      runner,
      async kill() {
        if (runner.pid !== undefined) process.kill(runner.pid, 'SIGKILL')
        await runner.stop()
      },
    }
  })
  const client = etcdClient(tls?.(hosts[0]?.hostId ?? ''))
  return {
    members,
    client,
    tls,
    directory,
    endpoints: members.map(({ endpoint }) => endpoint),
    /** Starts all, and waits until they have a leader. */
    async start() {
      await Promise.all(members.map(({ runner, settings }) => runner.start(settings, {})))
      const isReady = ({ endpoint }: TestMember) =>
        memberStatus(client, endpoint).then(
          ({ hasLeader }) => hasLeader,
          () => false,
        )
      const end = performance.now() + 60_000
      while (!(await Promise.all(members.map(isReady))).every(Boolean)) {
        if (performance.now() > end) throw new Error(`etcd does not start:\n${members[0]?.runner.output}`)
        await delay(50)
      }
    },
    async destroy() {
      client.close()
      await Promise.all(members.map(member => member.kill()))
      await rm(directory, { recursive: true })
    },
  }
}
