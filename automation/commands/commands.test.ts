import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { inRepo } from '../../tests/lib/paths.ts'
import { details, table } from '../cli/format.ts'
import { deriveCommands } from './derive.ts'
import { snippetsOf } from './snippets.ts'
import { keepCurrent, parseJson, parseSize, parseValue } from './values.ts'

const specs = deriveCommands(JSON.parse(readFileSync(inRepo('mgmt/openapi.json'), 'utf8')))
const commands = specs.filter(({ words }) => words)
const repeated = (names: string[]) => names.filter((name, at) => names.indexOf(name) !== at)

describe('derived commands', () => {
  it('have distinct names; choose others in names.ts', () => {
    const names = commands.map(({ words = [] }) => words.join(' '))
    expect(names).toEqual(
      expect.arrayContaining(['vm start', 'vm snapshot revert', 'host time set', 'export download']),
    )
    expect([...repeated(names), ...names.filter(name => names.some(other => other.startsWith(`${name} `)))]).toEqual([])
  })

  it('have options for each body, which differ from the common ones', () => {
    const common = ['json', 'context', 'body', 'unset', 'yes', 'help', 'columns', 'output', 'file']
    for (const { id, fields, query, sends } of commands) {
      expect(repeated([...common, ...[...fields, ...query].map(({ flag }) => flag)]), id).toEqual([])
      expect(fields.length > 0, id).toBe(sends === 'json')
    }
  })

  it('take sizes as people write them', () => {
    expect(['2G', '2gb', '2 GiB', '2048', '0.5G'].map(text => parseSize(text, 'MiB', ''))).toEqual([
      2048, 2048, 2048, 2048, 512,
    ])
    expect(() => parseSize('500M', 'GiB', '--disk')).toThrow('not a whole number of GiB')
  })

  it('take plain addresses where the API takes a list or a word', () => {
    const parsed = (flag: string, ...texts: string[]) => {
      const field = specs.find(({ id }) => id === 'cloneVm')?.fields.find(each => each.flag === flag)
      return field && parseValue(field, texts)
    }
    const [a, b] = ['192.0.2.5/24', '2001:db8::5/64']
    expect(parsed('addresses', 'dhcp')).toBe('dhcp')
    expect(parsed('addresses', a)).toEqual([a])
    for (const texts of [[a, b], [`${a}, ${b}`], [JSON.stringify([a, b])]])
      expect(parsed('addresses', ...texts)).toEqual([a, b])
    expect(parsed('other-addresses', 'dhcp', `${a},${b}`)).toEqual(['dhcp', [a, b]])
  })

  it.each([
    [' \n', 'it is empty'],
    ['{"password": "secret"', 'it ends too early'],
    ['{\n  "password": "secret",\n}', 'remove the comma before line 3, column 1'],
    ['{"tags": ["secret",]}', 'remove the comma before line 1, column 20'],
    ['// secret\n{}', 'JSON allows no comment (line 1, column 1)'],
    ['{\n  "password": secret\n}', 'see line 2, column 15'],
    ['{} secret', 'see line 1, column 4'],
  ])('say where %j is not JSON, without quoting it', (text, fault) => {
    expect(() => parseJson(text, '--body')).toThrow(`--body is not valid JSON: ${fault}.`)
  })

  it('keep the rest of an object, unless its type changes', () => {
    const config = { type: 'nat', subnet: '10.1.0.0/24', dhcp: null }
    const bodies = [{ config: { subnet: '10.2.0.0/24' } }, { config: { type: 'isolated' } }, { name: 'b' }]
    const fields = specs.find(({ id }) => id === 'updateNetwork')?.fields ?? []
    for (const body of bodies) keepCurrent('PATCH', fields, body, { name: 'a', config })
    expect(bodies).toEqual([
      { config: { ...config, subnet: '10.2.0.0/24' } },
      { config: { type: 'isolated' } },
      { name: 'b' },
    ])
  })

  it('print no control characters', () => {
    const item = { name: 'a\x1b[2J\tb' }
    expect([table([item], ['name'], false), ...details(item)]).toEqual(['a [2J b', 'name: a [2J b'])
  })
})

describe('Copy as', () => {
  const copy = (method: string, path: string, body?: object) =>
    snippetsOf(specs, { method, path: `/api/v1${path}`, body }, 'https://alpha')
  /** The arguments that a shell passes, and then the standard input. */
  const received = (command: string, env = {}) =>
    execFileSync('sh', ['-c', `lqx() { printf '%s\\0' "$@"; cat; }; curl() { lqx "$@"; }; ${command}`], {
      encoding: 'utf8',
      input: '',
      env: { ...process.env, ...env },
    }).split('\0')

  it('uses options, and omits defaults', () => {
    const body = { name: 'web', cpus: 2, memoryMiB: 4096, disks: [{ sizeGiB: 20, bus: 'sata' }], start: true }
    expect(copy('POST', '/vms', body).lqx).toBe('lqx vm create web --memory 4G --disks size=20G,bus=sata --start')
    expect(copy('DELETE', '/vms/a%20b?deleteVolumes=false').lqx).toBe("lqx vm delete 'a b' --no-delete-volumes")
    expect(copy('PATCH', '/vms/a', { folderId: null, tags: ['a,b'] }).lqx).toBe(
      `lqx vm edit a --unset folder --tags '["a,b"]'`,
    )
  })

  it.each([`it's "$(echo x)" \`echo y\` \\(1) !! *`, 'two\nlines\x1b', '--help', '~'])(
    'keeps %j as text',
    description => {
      const { lqx, curl } = copy('PATCH', '/vms/a', { description })
      const [flag, value = ''] = received(lqx).slice(3)
      expect(flag === '--body' ? JSON.parse(value).description : value).toBe(description)
      expect(JSON.parse(received(curl).at(-2) ?? '')).toEqual({ description })
    },
  )

  it('reads secrets from files and variables', () => {
    const body = { name: 'web', description: '\\(1)', cloudInit: { password: `se"sam'e` } }
    const { lqx, curl } = copy('POST', '/vms', body)
    expect(lqx).toContain('--cloud-init-password-file cloud-init-password.txt')
    expect(JSON.parse(received(curl, { CLOUD_INIT_PASSWORD: body.cloudInit.password }).at(-1) ?? '')).toEqual(body)
  })

  it.each([
    ['POST', '/vms', { name: 'web', cloudInit: { password: 'sesame', userData: 'sesame' } }],
    ['PUT', '/settings/proxy', { password: 'sesame' }],
    ['POST', '/backup-targets', { passphrase: 'sesame', location: { type: 's3', secretAccessKey: 'sesame' } }],
    ['POST', '/notification-channels', { type: 'slack', url: 'https://example.com/sesame' }],
    [
      'POST',
      '/images/actions/import',
      { url: 'https://a:sesame@example.com/', checksumUrl: 'https://example.com/?sesame' },
    ],
    ['POST', '/hosts/a/network-boot/actions/assign', { answers: 'password: sesame' }],
  ])('leaves the secrets of %s %s out', (method, path, body) => {
    expect(JSON.stringify(copy(method, path, body))).not.toContain('sesame')
  })
})
