import { connect, isIP } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { Client, InvalidCredentialsError, ResultCodeError } from 'ldapts'
import { ApiError } from '../../core/api/errors.ts'
import { trusting } from '../../core/lib/certificates.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { explainConnection } from '../../system/network/connection-error.ts'
import type { OnServer } from './directory.ts'
import { exists, groupsOf, userNamed, userWithSubject } from './searches.ts'

const CONNECT_MS = 4_000
const RESPONSE_MS = 10_000

/** A name without a scheme means LDAPS, except on the ports of plain LDAP and of the global catalogue. */
function endpointOf(server: string) {
  const scheme = server.includes('://') ? '' : /:(389|3268)\/?$/.test(server) ? 'ldap://' : 'ldaps://'
  const { protocol, host, hostname, port } = new URL(`${scheme}${server}`)
  const usesStartTls = protocol === 'ldap:'
  return {
    url: `${protocol}//${host}`,
    usesStartTls,
    server: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (usesStartTls ? 389 : 636)),
  }
}

/** After losing a connection, the library would continue on a new one, without StartTLS and without the bind. */
function onlyOnce<Connect extends (...args: never[]) => unknown>(open: Connect): Connect {
  let isUsed = false
  return ((...args) => {
    if (isUsed) throw new Error('the server closed the connection.')
    isUsed = true
    return open(...args)
  }) as Connect
}

/** False for wrong credentials, and for an account that is disabled, locked or expired. */
async function binds(client: Client, dn: string, password: string): Promise<boolean> {
  // Servers treat a bind without a password as an anonymous one, and report success.
  if (password === '') return false
  try {
    await client.bind(dn, password)
    return true
  } catch (error) {
    if (error instanceof InvalidCredentialsError) return false
    throw error
  }
}

export const onServer: OnServer = async (address, config, work) => {
  const endpoint = endpointOf(address)
  const { url, server, usesStartTls } = endpoint
  const tlsOptions = {
    host: server,
    ...(isIP(server) === 0 && { servername: server }),
    minVersion: 'TLSv1.2',
    ...trusting(config.ca),
  } as const
  const client = new Client({
    url,
    connectTimeout: CONNECT_MS,
    timeout: RESPONSE_MS,
    createConnection: onlyOnce(connect),
    createSecureConnection: onlyOnce(connectTls),
    ...(!usesStartTls && { tlsOptions }),
  })
  try {
    if (usesStartTls) await withDeadline(client.startTLS({ ...tlsOptions }), RESPONSE_MS, 'StartTLS timed out.')
    if (config.bindDn !== '' && !(await binds(client, config.bindDn, config.bindPassword ?? '')))
      throw new ApiError('unavailable', `${server} rejected the bind DN or its password.`)
    return await work({
      userNamed: typed => userNamed(client, config, typed),
      userWithSubject: subject => userWithSubject(client, config, subject),
      groupsOf: user => groupsOf(client, config, user),
      exists: dn => exists(client, dn),
      binds: (dn, password) => binds(client, dn, password),
    })
  } catch (cause) {
    if (cause instanceof ApiError) throw cause
    const text =
      cause instanceof ResultCodeError
        ? `${server} refused the request: ${cause.message}`
        : explainConnection(cause, endpoint).message
    throw new ApiError('unavailable', text, { cause })
  } finally {
    client.unbind().catch(() => {})
  }
}
