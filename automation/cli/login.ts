import { hostname } from 'node:os'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import type { Session as WebSession } from '../../mgmt/api-types.ts'
import { Client } from '../client/client.ts'
import { failure, hasCode } from '../client/errors.ts'
import { type Access, settingsOf } from '../client/settings.ts'
import { identify, isTrusted } from '../client/tls.ts'
import { uniqueTokenName } from '../client/token-names.ts'
import { UsageError } from '../commands/values.ts'
import { type Context, contextOf, readConfig, writeConfig } from './config.ts'
import { Session } from './session.ts'
import { confirm, isInteractive, readSecret, say } from './terminal.ts'

const TOKEN_DAYS = 90

const clientOf = (access: Access) => new Client(settingsOf(access, {}), { retryMs: 0 })

/** Pins the keys of hosts that no CA vouches for, once the user has accepted their certificates. */
async function establishTrust(access: Access): Promise<Access> {
  const { origins, ca, pins } = settingsOf(access, {})
  const hosts = await Promise.all(origins.map(async origin => ({ origin, ...(await identify(origin, ca)) })))
  const url = origins.join(',')
  if (pins.length === 0 && hosts.every(({ verified }) => verified))
    return { url, caFile: access.caFile && resolve(access.caFile) }
  for (const { origin, fingerprint } of hosts.filter(host => !isTrusted(host, pins))) {
    say(`The certificate of ${origin} has the SHA-256 fingerprint`)
    say(`  ${fingerprint}`)
    if (pins.length > 0) throw failure('untrusted', 'This is not the fingerprint that you specified.')
    if (ca) throw failure('untrusted', `${access.caFile} does not vouch for this certificate at this address.`)
    await confirm('Does the console of the host show the same?', 'If so, specify it with --fingerprint.')
  }
  return { url, fingerprint: hosts.map(({ keyPin }) => keyPin).join(',') }
}

async function logIn(client: Client, username: string) {
  const [password, piped] = (await readSecret('-', `Password of ${username}`)).split(/\r?\n/)
  const send = (code?: string) =>
    client.request<WebSession>('POST', '/session', { body: { username, password, code }, once: true })
  const session = await send(piped || undefined).catch(async error => {
    if (!hasCode(error, 'second_factor_required')) throw error
    if (!isInteractive()) throw new UsageError('This user has a second factor. Pass its code on a second line.')
    return await send(await readSecret('-', 'Code of your authenticator app, or a recovery code'))
  })
  return { session, password }
}

async function createToken(access: Access, username: string): Promise<Pick<Context, 'token' | 'tokenId'>> {
  const client = clientOf(access)
  const { session, password } = await logIn(client, username)
  const cookie = (session.headers['set-cookie'] ?? []).map(line => line.split(';')[0]).join('; ')
  const headers = { cookie, 'x-csrf-token': session.body.csrfToken }
  try {
    const body = {
      name: uniqueTokenName(`lqx-${username}-${hostname()}`.replace(/[^\w.-]/g, '-')),
      role: session.body.role,
      expiresInDays: TOKEN_DAYS,
      ...(session.body.needsPasswordForTokens && { password }),
    }
    const created = await client.change<{ secret: string; token: { id: string } }>('POST', '/tokens', {
      body,
      headers,
      once: true,
    })
    say(`Created the API token ${body.name}, which expires in ${TOKEN_DAYS} days.`)
    return { token: created.secret, tokenId: created.token.id }
  } catch (error) {
    throw hasCode(error, 'forbidden') && !session.body.mustEnrol
      ? failure('forbidden', 'Only administrators can create API tokens. Ask for one, and log in without --user.')
      : error
  } finally {
    // The session expires anyway.
    await client.request('DELETE', '/session', { headers }).catch(() => {})
  }
}

async function enterToken(access: Access): Promise<Pick<Context, 'token'>> {
  const token = (await readSecret('-', 'API token (Account > API tokens)')).trim()
  if (token === '') throw new UsageError('Enter an API token, or log in with --user.')
  await clientOf({ ...access, token }).get('/hosts')
  return { token }
}

/** Deletes a token that `login` has created. */
async function revoke(context: Context | undefined): Promise<void> {
  if (!context?.tokenId) return
  try {
    await clientOf(context).request('DELETE', `/tokens/${context.tokenId}`)
  } catch (error) {
    if (!hasCode(error, 'unauthenticated'))
      say(`The token ${context.tokenId} is still valid: delete it in the UI. ${(error as Error).message}`)
  }
}

export function loginCommand(command: Command): void {
  command
    .argument('<host...>', 'name, address or URL; several hosts of a cluster are tried in turn')
    .option('--fingerprint <sha256>', 'of the certificate, as on the console of the host; separate several by commas')
    .option('--ca-file <file>', 'certificate of the CA to trust')
    .option('-u, --user <name>', 'log in with the password of an administrator, and create an API token')
    .option('--name <context>', 'name of the context; by default, the address of the host')
    .action(async (hosts: string[], options: Access & { user?: string; name?: string }) => {
      const access = await establishTrust({ ...options, url: hosts.join(',') })
      const name = options.name ?? new Session(command).options.context ?? new URL(clientOf(access).origin).host
      // Fails before a token is created, if it could not be stored.
      writeConfig(readConfig())
      const credentials = await (options.user ? createToken(access, options.user) : enterToken(access))
      const { contexts } = readConfig()
      writeConfig({
        current: name,
        contexts: [...contexts.filter(each => each.name !== name), { name, ...access, ...credentials }],
      })
      await revoke(contexts.find(each => each.name === name && each.token !== credentials.token))
      say(`Logged in. The current context is ${name}.`)
    })
}

export function logoutCommand(command: Command): void {
  command.argument('[context]').action(async (name: string | undefined) => {
    const config = readConfig()
    const context = contextOf(config, name ?? new Session(command).options.context)
    // No other context becomes the current one: the next command would act on a cluster that the user did not choose.
    writeConfig({
      current: config.current === context.name ? undefined : config.current,
      contexts: config.contexts.filter(each => each !== context),
    })
    await revoke(context)
    say(`Logged out of ${context.name}.`)
  })
}

export function listContextsCommand(command: Command): void {
  command.description('List the hosts and clusters that you are logged in to').action(() => {
    const { current, contexts } = readConfig()
    new Session(command).show(contexts.map(({ name, url }) => ({ name, url, current: name === current })))
  })
}

export function useContextCommand(command: Command): void {
  command
    .description('Select the context for the following commands')
    .argument('<context>')
    .action((name: string) => {
      const config = readConfig()
      writeConfig({ ...config, current: contextOf(config, name).name })
      say(process.env.LQX_URL ? 'LQX_URL is set, and takes precedence.' : `The current context is ${name}.`)
    })
}
