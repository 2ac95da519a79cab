import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { unpacked } from '../../../mgmt/src/testing/debian-tools.ts'
import { freePort, freePorts } from '../../../mgmt/src/testing/ports.ts'
import { openChroot } from '../../lib/identity/chroot.ts'
import { until } from '../../lib/wait.ts'

/** Debian's Exim, rsyslog and Zabbix, on the loopback interface of the test. */

export const fetchMonitoringServers = () => unpacked('monitoring-servers.sh')

async function openServer(user?: string) {
  const root = await fetchMonitoringServers()
  const chroot = await openChroot(dir => ({ SERVER_DIR: dir }), { root, user })
  const outside = (name: string) => join(root, chroot.dir, name)
  return { ...chroot, root, outside, read: (name: string) => readFile(outside(name), 'utf8').catch(() => '') }
}

/** Like Google's relay it refuses a greeting from loopback, and like Microsoft 365 it takes only `token`. It never delivers. */
export async function startExim(token: string) {
  const server = await openServer()
  const { dir } = server
  const port = await freePort()
  const config = `
    primary_hostname = mail.example.test
    spool_directory = ${dir}/spool
    log_file_path = ${dir}/spool/%slog
    log_selector = +subject +received_recipients
    keep_environment =
    queue_only
    tls_certificate = ${dir}/cert.pem
    tls_privatekey = ${dir}/readable-key.pem
    acl_smtp_helo = greeting
    acl_smtp_rcpt = recipient
    begin acl
    greeting:
      deny condition = \${if eq{$sender_helo_name}{[127.0.0.1]}}
      accept
    recipient:
      require authenticated = *
      defer local_parts = slow
            condition = \${if exists{${dir}/greylisting}}
            message = 4.2.0 Greylisted; try again later
      accept
    begin authenticators
    xoauth2:
      driver = plaintext
      public_name = XOAUTH2
      server_condition = \${if eq{$auth1}{user=lqx@example.test\\001auth=Bearer ${token}\\001\\001}}
  `
  await server.write('exim.conf', config)
  await server.write('readable-key.pem', server.key)
  await server.write('greylisting', '')
  await server.serve(port, 'exim4', '-C', `${dir}/exim.conf`, '-bdf', '-oX', `127.0.0.1.${port}`)
  return {
    port,
    tls: { key: server.key, cert: server.cert },
    /** The line of its log for each accepted message. */
    received: async () => (await server.read('spool/mainlog')).split('\n').filter(line => line.includes(' <= ')),
    endGreylisting: () => rm(server.outside('greylisting')),
    [Symbol.asyncDispose]: server.stop,
  }
}

/** Listens on UDP and TCP, and writes `input|program|severity|message` for each entry. */
export async function startRsyslog(port: number) {
  const server = await openServer()
  const config = `
    module(load="imudp")
    module(load="imtcp")
    input(type="imudp" address="127.0.0.1" port="${port}")
    input(type="imtcp" address="127.0.0.1" port="${port}")
    template(name="fields" type="string" string="%inputname%|%app-name%|%syslogseverity-text%|%msg%\\n")
    action(type="omfile" file="${server.dir}/messages" template="fields")
  `
  await server.write('rsyslog.conf', config)
  await server.serve(port, 'rsyslogd', '-n', '-iNONE', '-f', `${server.dir}/rsyslog.conf`)
  return { messages: () => server.read('messages'), [Symbol.asyncDispose]: server.stop }
}

const POSTGRES = '/usr/lib/postgresql/17/bin'
const PHP_EXTENSIONS = ['bcmath', 'ctype', 'gettext', 'iconv', 'mbstring', 'pgsql', 'sockets']
/** The server's own host and the stock templates would take minutes to load. */
const TABLES = ['config', 'role', 'role_rule', 'users', 'usrgrp', 'users_groups', 'hstgrp']

async function startDatabase(servers: AsyncDisposableStack, port: number): Promise<void> {
  const { dir, root, run, serve, stop, write } = await openServer('nobody')
  servers.defer(stop)
  const sql = async (name: string) =>
    gunzipSync(await readFile(`${root}/usr/share/zabbix-server-pgsql/${name}.sql.gz`)).toString()
  const rows = (await sql('data'))
    .split(/^(?=INSERT INTO |COMMIT;)/m)
    .filter(insert => TABLES.includes(insert.split(' ', 3)[2] ?? ''))
  await write('zabbix.sql', `${await sql('schema')}\n${rows.join('')}`)
  await run(`${POSTGRES}/initdb`, '--no-sync', '--username=zabbix', '--encoding=UTF8', `${dir}/data`)
  await serve(port, `${POSTGRES}/postgres`, '-F', '-D', `${dir}/data`, '-h', '127.0.0.1', '-p', `${port}`, '-k', dir)
  const url = `postgresql://zabbix@127.0.0.1:${port}/postgres`
  await until('PostgreSQL is ready', () => run(`${POSTGRES}/pg_isready`, '-d', url), { deadlineMs: 120_000 })
  await run(`${POSTGRES}/psql`, '--quiet', '--set=ON_ERROR_STOP=1', `--file=${dir}/zabbix.sql`, url)
}

/** Starts a Zabbix server that trusts the certificate `ca`, and returns a client of its API. */
export async function startZabbix(servers: AsyncDisposableStack, ca: string) {
  const [databasePort = 0, serverPort = 0, webPort = 0] = await freePorts(3)
  await startDatabase(servers, databasePort)

  const server = await openServer('nobody')
  servers.defer(server.stop)
  const { dir } = server
  await server.write('host.pem', ca)
  await rm(server.outside('key.pem'))
  await server.run('openssl', 'rehash', dir)
  const settings = {
    DBHost: '127.0.0.1',
    DBPort: databasePort,
    DBName: 'postgres',
    DBUser: 'zabbix',
    ListenIP: '127.0.0.1',
    ListenPort: serverPort,
    LogType: 'console',
    PidFile: `${dir}/pid`,
    SocketDir: dir,
    SSLCALocation: dir,
    CacheUpdateFrequency: 2,
  }
  await server.write(
    'server.conf',
    Object.entries(settings)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
  )
  await server.serve(serverPort, 'zabbix_server', '--foreground', '--config', `${dir}/server.conf`)

  const web = await openServer('nobody')
  servers.defer(web.stop)
  const database = { TYPE: 'POSTGRESQL', SERVER: '127.0.0.1', PORT: databasePort, DATABASE: 'postgres', USER: 'zabbix' }
  await web.write('zabbix.conf.php', `<?php $DB = json_decode('${JSON.stringify(database)}', true);`)
  const options = ['display_errors=0', ...PHP_EXTENSIONS.map(name => `extension=${name}`)].flatMap(each => ['-d', each])
  await web.serve(webPort, 'php8.4', ...options, '-S', `127.0.0.1:${webPort}`, '-t', '/usr/share/zabbix')

  const headers = new Headers({ 'content-type': 'application/json-rpc' })
  async function call<T = Record<string, string>[]>(method: string, params: object): Promise<T> {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
    const response = await fetch(`http://127.0.0.1:${webPort}/api_jsonrpc.php`, { method: 'POST', headers, body })
    const { result, error } = (await response.json()) as { result: T; error?: object }
    if (error) throw new Error(`${method}: ${JSON.stringify(error)}`)
    return result
  }
  headers.set('authorization', `Bearer ${await call<string>('user.login', { username: 'Admin', password: 'zabbix' })}`)
  return call
}
