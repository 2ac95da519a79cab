import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { pemBlocks } from '../../core/lib/pem.parse.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'
import { makeDirectory, readText, remove, replaceFile } from '../../system/files/files.ts'
import { certificateRequest } from '../../system/openssl.ts'
import { orderCertificate } from './acme.client.ts'
import type { AcmeDriver } from './acme.driver.ts'
import { accountKey, newAccountKey } from './jws.ts'

const ExternalKey = z.strictObject({ kid: z.string(), hmacKey: z.string() })

const block = (pem: string, label: string): string => pemBlocks(pem).find(each => each.label === label)?.pem ?? ''

/** DER of a PEM block. */
const derOf = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64')

/** Real ACME servers. Account keys are files below the state directory (mode 0600). */
export function createHttpAcmeDriver({ directory, proxies }: { directory: string; proxies: ProxyPort }): AcmeDriver {
  const externalFile = join(directory, 'external-account.json')
  /** A separate key for each server, so that none can link the accounts. */
  const accountFile = (url: string) =>
    join(directory, `account-${createHash('sha256').update(url).digest('hex').slice(0, 16)}.pem`)

  const readAccount = async (url: string) => {
    const file = accountFile(url)
    const current = await readText(file)
    if (current !== undefined) return accountKey(current)
    const pem = newAccountKey()
    await makeDirectory(directory, 0o700)
    await replaceFile(file, pem, 0o600)
    return accountKey(pem)
  }
  const readExternal = async (kid: string) => {
    const text = await readText(externalFile)
    const found = text === undefined ? undefined : ExternalKey.parse(JSON.parse(text))
    return found?.kid === kid ? found : undefined
  }

  return {
    async order(request, hooks) {
      const external = request.kid === null ? null : await readExternal(request.kid)
      if (external === undefined) {
        const text = `The HMAC key of the external account ${request.kid} is not stored on this host. Enter it again.`
        throw new ApiError('illegal_state', text)
      }
      const pem = await certificateRequest(request.names)
      const csr = derOf(block(pem, 'CERTIFICATE REQUEST'))
      const key = await readAccount(request.directory)
      const certificate = await orderCertificate(request, { key, csr, external, proxies }, hooks)
      return { certificate, key: block(pem, 'PRIVATE KEY') }
    },
    hasExternalKey: async kid => (await readExternal(kid)) !== undefined,
    async writeExternalKey(account) {
      if (account === null) return await remove(externalFile)
      await makeDirectory(directory, 0o700)
      await replaceFile(externalFile, JSON.stringify(account), 0o600)
    },
  }
}
