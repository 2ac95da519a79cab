import { createHash } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { clusterCertificates } from '../../../mgmt/src/testing/cluster-ca.ts'
import { fileServer } from '../../../mgmt/src/testing/file-server.ts'
import { tinyproxy } from '../../../mgmt/src/testing/tinyproxy.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { type StageContext, TASK_MS } from '../context.ts'

const PASSWORD = 'proxy-secret-7'

/** The host downloads from a server on the test's loopback, which it can reach only through the proxy. */
export function proxyStage(context: StageContext): void {
  describe('a host behind a proxy', () => {
    const put = async (name: string, body: object) => {
      const response = await context.api.call('PUT', `/api/v1/settings/${name}`, { body, headers: { 'if-match': '*' } })
      expect(response.status).toBe(200)
    }

    it('downloads an image and its checksum by HTTPS, and logs no password', async () => {
      await using resources = new AsyncDisposableStack()
      const directory = await mkdtemp(join(tmpdir(), 'lqx-proxy-ca-'))
      resources.defer(() => rm(directory, { recursive: true }))
      const tls = (await clusterCertificates(directory, ['files']))('files')
      const content = await readFile(GUESTS.disk)
      const sha256 = createHash('sha256').update(content).digest('hex')
      const files = { '/disk.qcow2': { content }, '/CHECKSUM': { content: Buffer.from(`${sha256}  disk.qcow2\n`) } }
      const server = resources.use(
        await fileServer(files, { cert: await readFile(tls.cert), key: await readFile(tls.key) }),
      )
      const proxy = resources.use(await tinyproxy(PASSWORD))

      await put('downloads', { allowPrivateAddresses: true })
      const ca = await readFile(tls.ca, 'utf8')
      await put('proxy', { url: `10.0.2.2:${proxy.port}`, user: 'ada', password: PASSWORD, ca })
      const wanted = { name: 'through-proxy', url: `${server.url}/disk.qcow2` }
      const accepted = await context.api.post<{ taskId: string }>('/api/v1/images/actions/import', wanted)
      const { log } = await taskDone(context.api, accepted, TASK_MS)
      expect(log.map(line => line.message)).toContain('Found the checksum in CHECKSUM')
      expect(new Set(await proxy.requests())).toEqual(new Set([`CONNECT 127.0.0.1:${server.port}`]))
      expect(await context.run('journalctl --no-pager --quiet --unit "limiquantix*"')).not.toContain(PASSWORD)
      await put('proxy', { url: null })
      await put('downloads', { allowPrivateAddresses: false })
    })
  })
}
