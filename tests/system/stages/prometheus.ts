import { once } from 'node:events'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { expect, it, vi } from 'vitest'
import { offeredQueries, prometheus } from '../../../mgmt/src/testing/prometheus.ts'
import { HOST_NAME } from '../context.ts'
import { BRAVO, BUSY_MS, CHARLIE, type ThreeHosts } from '../three-hosts.ts'

const soon = { timeout: BUSY_MS, interval: 2_000 }
/** These depend on the test machine's kernel and hardware, a time server, an alert or a VM's devices. */
const MAY_BE_ABSENT = /pressure|temperature|limiquantix_disk_|clock_offset|alert_info|vm_network/

async function certificateAt(url: string): Promise<string> {
  const { hostname: host, port } = new URL(url)
  const socket = connect({ host, port: Number(port || 443), rejectUnauthorized: false })
  await once(socket, 'secureConnect')
  const certificate = String(socket.getPeerX509Certificate())
  socket.destroy()
  return certificate
}

/** Needs a running VM, and a route to the hosts' own addresses. */
export function prometheusStage(hosts: ThreeHosts): void {
  it('Prometheus discovers and scrapes all hosts, and the dashboards have data', async () => {
    const { api, first } = hosts
    await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-trusted-'))
    const trusted = join(directory.path, 'hosts.pem')
    const machines = [first, hosts.machineOf(BRAVO), hosts.machineOf(CHARLIE)]
    await writeFile(trusted, await Promise.all(machines.map(({ url }) => certificateAt(url))))
    const { secret } = await api.post<{ secret: string }>('/api/v1/tokens', { name: 'prometheus', role: 'viewer' })
    // In service discovery, Prometheus 2.42 has no default for the type.
    const access = { authorization: { type: 'Bearer', credentials: secret }, tls_config: { ca_file: trusted } }
    const download = async (path: string) => (await api.call('GET', `/api/v1${path}`)).bytes.toString()
    const discovery = { url: `${first.url}/api/v1/metrics/targets`, ...access }
    await using server = await prometheus(download, { ...access, http_sd_configs: [discovery] })

    const targets = async () =>
      (await server.targets()).map(each => `${each.labels.instance} ${each.lastError || each.health}`).sort()
    await vi.waitFor(async () => expect(await targets()).toEqual(['bravo up', 'charlie up', `${HOST_NAME} up`]), soon)
    const queries = (await offeredQueries(download)).filter(query => !MAY_BE_ABSENT.test(query))
    await vi.waitFor(async () => expect(await server.withoutData(queries)).toEqual([]), soon)
    const size = Number((await first.sh('df --block-size=1 --output=size /var | tail -1')).output)
    const exported = `limiquantix_filesystem_size_bytes{host="${HOST_NAME}",mountpoint="/var"}`
    expect(await server.query(exported)).toMatchObject([{ value: size }])
    expect(await server.query('sum(limiquantix_cluster_member_voter{instance="bravo"})')).toMatchObject([{ value: 3 }])
  })
}
