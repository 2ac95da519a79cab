import { expect, it } from 'vitest'
import { HIDDEN_S3, startS3Proxy } from '../../lib/s3-proxy.ts'
import type { S3Server } from '../../lib/s3-server.ts'
import type { BackupRequests } from '../backup-requests.ts'

const PASSWORD = 'p@ss:word/of the%proxy'
const PROTOCOLS = process.env.FULL === '1' ? ['https', 'http'] : ['https']

/** Both S3 clients, the host's own and restic, reach a server that only the HTTP proxy knows. */
export function backupProxyStage(requests: BackupRequests, server: () => S3Server): void {
  const { context } = requests
  const done = (path: string, body?: object) => requests.done(requests.post(path, body))
  const setProxy = async (body: object) => {
    const response = await context.api.call('PUT', '/api/v1/settings/proxy', { body, headers: { 'if-match': '*' } })
    expect(response.status).toBe(200)
  }

  it.each(PROTOCOLS)('reaches a bucket through the HTTP proxy, by %s', async protocol => {
    using proxy = await startS3Proxy(server().port, `ada:${PASSWORD}`)
    const settings = { url: `10.0.2.2:${proxy.port}`, user: 'ada', ca: proxy.ca }
    const bucket = await server().createBucket(`by-${protocol}`)
    const location = { ...bucket, endpoint: `${protocol}://${HIDDEN_S3}`, useProxy: true }
    const target = { name: 'behind-proxy', passphrase: 'passphrase-behind-the-proxy', location }

    await setProxy({ ...settings, password: 'wrong' })
    await expect(done('/backup-targets', target)).rejects.toThrow('rejects the user name or password')
    await setProxy({ ...settings, password: PASSWORD })
    await done('/backup-targets', target)
    expect(proxy.seen).toEqual(new Set([`${protocol} by the host`, `${protocol} by restic`]))
    expect(await context.run('journalctl --no-pager --quiet --unit "limiquantix*"')).not.toMatch(/ss(:|%3A)word/)
    await context.api.change('DELETE', '/api/v1/backup-targets/behind-proxy')
    await setProxy({ url: null })
  })
}
