import { connect, isIP } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { Client, InvalidCredentialsError, ResultCodeError } from 'ldapts'
import { ApiError } from '../../core/api/errors.ts'
import { trusting } from '../../core/lib/certificates.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { explainConnection } from '../../system/network/connection-error.ts'
import type { OnServer } from './directory.ts'
import { groupsOf } from './groups.ts'
import { exists, userNamed, userWithSubject } from './searches.ts'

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

/**
 * Results (RFC 4511) with which servers refuse an account rather than fail. FreeIPA and 389 Directory Server send 19
 * for a locked account, 48 for one without a password, 50 for an expired password, and 53 for a disabled account.
 */
const REFUSALS = new Set([19, 32, 48, 49, 50, 53])
const isRefusal = (error: unknown): boolean => error instanceof ResultCodeError && REFUSALS.has(error.code)
const isWrongPassword = (error: unknown) => error instanceof InvalidCredentialsError

const EXPLANATIONS: Readonly<Record<number, string>> = {
  3: 'the search exceeded its time limit. Index the attributes member and memberUid',
  4: 'the result exceeds its size limit. Raise the limit of the bind account',
  11: 'the search exceeded an administrative limit. Raise the limits of the bind account',
  19: 'the bind account is locked, or a constraint was violated',
  32: 'an entry does not exist. Check the base DNs',
  50: 'the bind account lacks access rights',
  51: 'it is busy',
  53: 'it is unwilling to perform it. Check that the bind account is enabled',
}

/** The library appends the code to the server's own message, which is often empty. */
function explainResult({ code, message }: ResultCodeError): string {
  const reported = message.replace(/\s*Code: 0x[\da-f]+$/i, '').trim()
  return `${EXPLANATIONS[code] ?? 'an error occurred'} (LDAP result ${code}${reported && `: ${reported}`}).`
}

/** False when the server refuses the credentials. */
async function binds(client: Client, dn: string, password: string, refuses = isRefusal): Promise<boolean> {
  // Servers treat a bind without a password as an anonymous one, and report success.
  if (password === '') return false
  try {
    await client.bind(dn, password)
    return true
  } catch (error) {
    if (refuses(error)) return false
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
    if (config.bindDn !== '' && !(await binds(client, config.bindDn, config.bindPassword ?? '', isWrongPassword)))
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
        ? `${server} refused the request: ${explainResult(cause)}`
        : explainConnection(cause, endpoint).message
    throw new ApiError('unavailable', text, { cause })
  } finally {
    client.unbind().catch(() => {})
  }
}
