import { decodeText } from '../../core/lib/decode-text.ts'
import { NO_PROXY } from '../../core/web/proxy.port.ts'
import { createFetch } from '../sso/provider.fetch.ts'
import { MAX_METADATA } from './saml.schema.ts'

/** Throws a readable message. TLS is what vouches for the keys in it, so there are no redirects. */
export async function downloadMetadata(url: string, ca: string | undefined): Promise<string> {
  const headers = { accept: 'application/samlmetadata+xml, application/xml, */*' }
  const response = await createFetch(ca ?? null, NO_PROXY, 'Settings → SAML')(url, { method: 'GET', headers })
  const location = response.headers.get('location')
  if (!response.ok && location !== null) throw new Error(`the server redirects to ${location.slice(0, 300)}`)
  if (!response.ok) throw new Error(`the server responds with the status ${response.status}`)
  const metadata = decodeText(Buffer.from(await response.arrayBuffer()))
  if (metadata.length > MAX_METADATA) throw new Error(`it is larger than ${MAX_METADATA / 1024} KiB`)
  return metadata
}
