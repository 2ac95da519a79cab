import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { levelStore, NO_RECORD } from '../cluster/level/level.store.ts'
import { memberStore } from '../cluster/membership/member.store.ts'
import { followMembers } from '../cluster/membership/members.ts'
import { membershipFiles } from '../cluster/membership/membership.ts'
import { CLUSTER_PORTS } from '../cluster/tcp-ports.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { newId } from '../core/lib/id.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { exec } from '../system/exec.ts'
import { type TestApp, type TestAppOptions, testApp } from './app.ts'
import { freePorts } from './ports.ts'

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-days', '9']

/** The CA of a cluster, which writes the files of members into their state directories. */
export async function clusterAuthority() {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-authority-'))
  const ca = { cert: join(directory, 'ca.pem'), key: join(directory, 'ca.key') }
  await exec('openssl', ['req', '-x509', ...NEW_KEY, '-keyout', ca.key, '-out', ca.cert, '-subj', '/CN=cluster'])
  return {
    async admit(hostId: string, stateDir: string) {
      const files = membershipFiles(stateDir)
      await mkdir(files.directory, { recursive: true })
      const subject = ['-subj', `/CN=${hostId}`, '-addext', `subjectAltName=DNS:${hostId}`]
      const by = ['-CA', ca.cert, '-CAkey', ca.key, '-addext', 'basicConstraints=critical,CA:FALSE']
      await exec('openssl', ['req', '-x509', ...NEW_KEY, '-keyout', files.key, '-out', files.cert, ...subject, ...by])
      await copyFile(ca.cert, files.ca)
      return files
    },
    remove: () => rm(directory, { recursive: true }),
  }
}

export interface TestHost extends TestApp {
  readonly id: string
  readonly name: string
  /** Port of its listener for members. */
  readonly port: number
  /** Closes its listener for members, as if the host had lost its power. */
  cutOff(): Promise<void>
  /** Makes it respond again. */
  reconnect(): Promise<void>
}

/**
 * Hosts of one cluster as services in this process, on simulated drivers, connected over TLS. They share a store in
 * memory instead of etcd. The API token of one is valid on all.
 */
export async function testCluster(
  names: readonly string[],
  options: Pick<TestAppOptions, 'seed' | 'instant' | 'tls' | 'validateResponses'> = {},
) {
  const shared = openSqliteStore(':memory:')
  const store: Store = { ...shared, close: async () => {} }
  await levelStore(store).put({ ...NO_RECORD, level: SUPPORTED_LEVEL })
  const authority = await clusterAuthority()
  const ports = await freePorts(names.length)
  const hosts: TestHost[] = []
  const clusterId = newId()
  for (const [index, name] of names.entries()) {
    const host = await testApp({
      host: name,
      ...options,
      prepare: (_app, { core }) => core.store.exchange(async () => store),
    })
    const { core, config, features } = host.deps
    await authority.admit(core.hostId, config.stateDir)
    // It has no membership, which would name its cluster.
    features.storage.service.identity.self = () => ({ hostId: core.hostId, hostName: name, clusterId, generation: 0 })
    const member = {
      format: 1 as const,
      name,
      addresses: ['127.0.0.1'],
      port: 443,
      version: host.deps.version,
      level: SUPPORTED_LEVEL,
      confirmedLevel: SUPPORTED_LEVEL,
      ports: { ...CLUSTER_PORTS, api: ports[index] ?? 0 },
      state: 'active' as const,
      voter: true,
      joinedAt: new Date().toISOString(),
      cpuLevel: features.hosts.service.get(core.hostId).host.state.cpu.level,
      guestCpu: await features.hosts.service.guestCpu(core.hostId),
    }
    await memberStore(store).put(core.hostId, member, 0)
    const following = new AbortController()
    const members = await followMembers(store, { signal: following.signal, log: core.log })
    const { peers } = features.cluster.service
    await peers.start(members)
    hosts.push({
      ...host,
      id: core.hostId,
      name,
      port: member.ports.api,
      cutOff: () => peers.stop(),
      reconnect: () => peers.start(members),
      async close() {
        following.abort()
        await host.close()
      },
    })
  }
  return {
    hosts,
    store,
    authority,
    async close() {
      await Promise.all(hosts.map(host => host.close()))
      await shared.close()
      await authority.remove()
    },
  }
}
