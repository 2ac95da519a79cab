import { inspect } from 'node:util'
import { describe, expect, it } from 'vitest'
import { LAYOUTS } from '../mgmt/src/host/keyboard/keyboard.rules.ts'
import { fillAnswers } from './answers.fill.ts'
import { MAX_CHARACTERS, parseAnswers } from './answers.ts'

const problemsOf = (text: string): string[] => {
  const result = parseAnswers(text)
  return result.ok ? [] : result.problems.map(({ line, column, message }) => `${line}:${column}: ${message}`)
}
const answersOf = (text: string) => {
  const result = parseAnswers(text)
  if (!result.ok) throw new Error(problemsOf(text).join('\n'))
  return result.answers
}

describe('what is left out has a default', () => {
  it('the version is enough', () => {
    expect(answersOf('version: 1\n')).toEqual({
      version: 1,
      disks: { wipe: 'refuse' },
      encryption: { mode: 'none' },
      network: { method: 'dhcp' },
      timeZone: 'UTC',
      ssh: 'none',
      after: 'reboot',
    })
  })

  it('sizes become bytes', () => {
    const { disks } = answersOf('version: 1\ndisks: {system: {minSize: 480GB, maxSize: 1.5 TiB}}\n')
    expect(disks.system).toEqual({ minSize: 480e9, maxSize: 1.5 * 1024 ** 4, removable: false })
    expect(answersOf('version: 1\ndisks: {system: {minSize: 4096}}\n').disks.system?.minSize).toBe(4096)
  })

  it('a text that other versions of YAML interpret differently stays a text', () => {
    expect(answersOf('version: 1\nhostName: no\n').hostName).toBe('no')
  })
})

describe('common spellings are accepted', () => {
  it.each([
    ['version: "1"', { version: 1 }],
    ['version: 1\nnetwork: {method: DHCP, vlan: "20"}', { network: { method: 'dhcp', vlan: 20 } }],
    ['version: 1\nafter: Power off', { after: 'power-off' }],
    ['version: 1\ndisks: {wipe: KEEP_DATA}', { disks: { wipe: 'keep-data' } }],
    ['version: 1\nencryption: {mode: None}', { encryption: { mode: 'none' } }],
    // A number and a boolean for YAML.
    [
      'version: 1\ndisks: {system: {serial: 0012, removable: yes}}',
      { disks: { system: { serial: '0012', removable: true } } },
    ],
    ['version: 1\nhostName: 42', { hostName: '42' }],
    ['version: 1\nkeyboard: DE-latin1', { keyboard: 'de' }],
    // Norwegian.
    ['version: 1\nkeyboard: no', { keyboard: 'no' }],
  ])('%s', (text, answers) => expect(answersOf(text)).toMatchObject(answers))

  it('a password of digits keeps its zeros', () => {
    const { administrator } = answersOf('version: 1\nadministrator: {password: 000123456789}\n')
    expect(administrator?.password?.reveal()).toBe('000123456789')
  })

  it('a comment behind a secret without quotes is pointed out', () => {
    const notesOf = (token: string) => {
      const result = parseAnswers(`version: 1\nwebhook:\n  url: https://x.example/\n  token: ${token}\n`)
      return result.ok ? result.notes.map(({ line, column }) => [line, column]) : 'not fine'
    }
    expect(notesOf('abc # of the inventory')).toEqual([[4, 10]])
    expect(notesOf('"abc" # of the inventory')).toEqual([])
    expect(notesOf('abc#def')).toEqual([])
  })
})

/** Each file with all messages about it. */
const REFUSED: readonly (readonly [what: string, file: string, problems: string[]])[] = [
  ['nothing', '', ['1:1: the file is empty']],
  ['comments only', '# later\n', ['1:1: the file is empty']],
  ['a list', '- version: 1\n', ['1:1: must be indented keys']],
  [
    'two documents',
    'version: 1\n---\nversion: 1\n',
    ['2:1: a second document begins here; an answer file has only one'],
  ],
  ['no version', 'ssh: none\n', ['1:1: version: must be 1, the version of this format']],
  ['another version', 'version: 2\n', ['1:10: version: must be 1, the version of this format']],
  ['an empty section', 'version: 1\ndisks:\n', ['2:7: disks: must be indented keys']],
  [
    'misspelt keys',
    'version: 1\nhostname: a\ndisks:\n  system:\n    serail: x\n  colour: red\n',
    [
      '2:1: the key "hostname" is unknown; did you mean "hostName"?',
      '5:5: disks.system: the key "serail" is unknown; did you mean "serial"?',
      '6:3: disks: this key is unknown; valid keys are system, mirror, wipe',
    ],
  ],
  [
    'a key of the other method',
    'version: 1\nnetwork:\n  method: dhcp\n  gateway: 192.0.2.1\n',
    ['4:3: network: the key "gateway" cannot be combined with the selected mode or method'],
  ],
  ['a key twice', 'version: 1\nssh: none\nssh: none\n', ['3:1: duplicate key']],
  ['a tab', 'version: 1\nntp:\n\tservers: []\n', ['3:1: tabs are not allowed; indent with spaces']],
  [
    'a password with a # in it, without quotes',
    'version: 1\nadministrator:\n  password: correct horse #battery staple\n',
    [
      '3:13: administrator.password: YAML treats the # as the start of a comment and would ignore the rest; put the whole value in quotes',
    ],
  ],
  [
    'a disk without a criterion',
    'version: 1\ndisks:\n  system: {removable: true}\n',
    ['3:11: disks.system: select a disk by serial, path, model, minSize or maxSize'],
  ],
  [
    'sizes',
    'version: 1\ndisks:\n  system: {minSize: much}\n  mirror: {minSize: 2TB, maxSize: 1TB}\n',
    [
      '3:21: disks.system.minSize: enter a size, for example 480GB or 32GiB',
      '4:35: disks.mirror.maxSize: is below minSize',
    ],
  ],
  [
    'an unknown word',
    'version: 1\ndisks: {wipe: yes}\n',
    ['2:15: disks.wipe: must be refuse or repair or keep-data or wipe'],
  ],
  ['an unknown mode', 'version: 1\nencryption: {mode: luks}\n', ['2:20: encryption.mode: use none, tpm or passphrase']],
  ['no passphrase', 'version: 1\nencryption:\n  mode: passphrase\n', ['3:3: encryption.passphrase: is missing']],
  [
    'a keyboard layout that is not known',
    'version: 1\nkeyboard: klingon',
    [`2:11: keyboard: is not a known keyboard layout; use one of ${LAYOUTS.map(({ id }) => id).join(', ')}`],
  ],
  [
    'keys that a keyboard lacks',
    'version: 1\nencryption: {mode: passphrase, passphrase: Größenwahnsinn}\n',
    ['2:44: encryption.passphrase: use ASCII characters only: it is typed at boot'],
  ],
  [
    'both kinds of password, both wrong',
    'version: 1\nadministrator:\n  password: short\n  passwordHash: $1$abc\n',
    [
      '3:3: administrator: specify either password or passwordHash',
      '3:13: administrator.password: use 12 characters or more',
      '4:17: administrator.passwordHash: is not an argon2id hash ($argon2id$v=19$m=…)',
    ],
  ],
  [
    'an address that no host can have, a gateway out of reach',
    'version: 1\nnetwork:\n  method: static\n  addresses:\n    - 192.0.2.255/24\n  gateway: 198.51.100.1\n',
    [
      '5:7: network.addresses[0]: is the broadcast address, not a host address',
      '6:12: network.gateway: is outside the subnets of all addresses; if your provider requires that, use the address with /32',
    ],
  ],
  [
    'its own gateway, and one without an address of its kind',
    'version: 1\nnetwork: {method: static, addresses: [10.0.0.1/8], gateway: 10.0.0.1, gateway6: "::1"}\n',
    ['2:61: network.gateway: is the address of this host', '2:81: network.gateway6: requires an IPv6 address'],
  ],
  [
    'a bond of one interface, and another interface beside it',
    'version: 1\nnetwork: {method: dhcp, card: eth0, bond: {mode: 802.3ad, cards: [eth0]}}\n',
    [
      '2:31: network.card: specify either card or bond',
      '2:66: network.bond.cards: a bond needs two or more network interfaces',
    ],
  ],
  [
    'no prefix',
    'version: 1\nnetwork: {method: static, addresses: [10.0.0.1]}\n',
    ['2:39: network.addresses[0]: enter an address with its prefix length, for example 192.0.2.10/24'],
  ],
  [
    'a place that is none',
    'version: 1\ntimeZone: Mars/Olympus\n',
    ['2:11: timeZone: is not a time zone, for example Europe/Berlin or UTC'],
  ],
  ['no time server', 'version: 1\nntp: {servers: []}\n', ['2:16: ntp.servers: must have 1 entry or more']],
  ['SSH', 'version: 1\nssh: true\n', ['2:6: ssh: the appliance has no SSH server: use none, or leave it out']],
  [
    'a webhook by FTP',
    'version: 1\nwebhook: {url: "ftp://x.example"}\n',
    ['2:16: webhook.url: enter an address that begins with https:// or http://'],
  ],
  [
    'a webhook with a login in its address',
    'version: 1\nwebhook: {url: "https://me:secret@x.example"}\n',
    ['2:16: webhook.url: use token instead of credentials in the address'],
  ],
]

it('time zones need their own spelling, and old names are kept', () => {
  const zones = ['europe/berlin', 'Europe/Berlin', 'utc', 'Asia/Kolkata', 'US/Pacific', 'EST5EDT']
  expect(zones.map(zone => answersOf(`version: 1\ntimeZone: ${zone}\n`).timeZone)).toEqual([
    'Europe/Berlin',
    'Europe/Berlin',
    'UTC',
    'Asia/Kolkata',
    'US/Pacific',
    'EST5EDT',
  ])
  expect(problemsOf('version: 1\ntimeZone: asia/kolkata\n')).toHaveLength(1)
})

describe('problems are reported with line and column', () => {
  it.each(REFUSED)('%s', (_, file, problems) => {
    expect(problemsOf(file)).toEqual(problems)
  })

  it('a file that is not an answer file', () => {
    expect(problemsOf('x'.repeat(MAX_CHARACTERS + 1))).toEqual(['1:1: the file is too large'])
    expect(problemsOf('\u0000\u0001')).not.toEqual([])
    expect(problemsOf(`version: 1\n${'['.repeat(20_000)}`)).not.toEqual([])
    expect(problemsOf('a: 1\n'.repeat(200)).length).toBe(50)
    expect(problemsOf('%YAML 1.1\n---\nversion: 1\n')).toEqual(['1:1: directives (%) are not supported'])
    expect(problemsOf('a: &a [x]\nb: [*a, *a]\nversion: 1\n')).toContain(
      '2:5: aliases (*) are not supported; quote a value that begins with *',
    )
  })
})

describe('secrets', () => {
  const SECRET = 'hunter2hunter2'
  const FILE = `version: 1
administrator: {password: ${SECRET}}
encryption: {mode: passphrase, passphrase: ${SECRET}}
webhook: {url: "https://hook.example", token: ${SECRET}}
`

  it('are available on request only, and never logged', () => {
    const answers = answersOf(FILE)
    expect(answers.administrator?.password?.reveal()).toBe(SECRET)
    expect(answers.encryption.mode === 'passphrase' && answers.encryption.passphrase.reveal()).toBe(SECRET)
    expect(answers.webhook?.token?.reveal()).toBe(SECRET)
    for (const printed of [JSON.stringify(answers), inspect(answers, { depth: 9, showHidden: true }), String(answers)])
      expect(printed).not.toContain('hunter2')
  })

  it.each([
    ['an alias', `*${SECRET}`],
    ['a tag', `!${SECRET} x`],
    ['a directive', `%${SECRET}`],
    ['an open quote', `"${SECRET}`],
    ['a list', `[${SECRET}]`],
    ['a second colon', `${SECRET}: ${SECRET}`],
    ['a key', `{${SECRET}: 1}`],
    ['an escape', `"\\${SECRET}"`],
    ['a short one', SECRET.slice(0, 7)],
    ['a reserved character', `@${SECRET}`],
  ])('are not repeated in what is said about %s', (_, value) => {
    for (const place of [`administrator: {password: ${value}}`, `administrator:\n  password: ${value}\n`, value]) {
      const problems = problemsOf(`version: 1\n${place}`)
      expect(problems).not.toEqual([])
      expect(problems.join('\n')).not.toContain('hunter2')
    }
  })
})

it.each([
  [
    'keys',
    Array.from({ length: 25_000 }, (_, index) => `k${index}: 1\n`).join(''),
    'the file has too many keys and values',
  ],
  ['brackets', `version: ${'['.repeat(200_000)}`, 'this is nested too deeply'],
  ['lists', '- '.repeat(100_000), 'this is nested too deeply'],
])('a file is not read beyond the limit of its %s', (_, text, message) => {
  expect(parseAnswers(text)).toMatchObject({ ok: false, problems: [{ message }] })
})

it('comments do not count towards that limit', () => {
  expect(parseAnswers(`${'# note\n'.repeat(30_000)}version: 1\n`).ok).toBe(true)
})

it.each([
  ['version:\u00a01\nkeyboard: de\n', /non-breaking space/],
  ['```yaml\nversion: 1\n```\n', /Markdown/],
])('the damage that %j got from a web page is named', (text, cause) => {
  const result = parseAnswers(text)
  expect(result.ok || result.problems[0]).toMatchObject({ line: 1, message: expect.stringMatching(cause) })
})

it('lines may end in a carriage return alone', () => {
  const text = 'version: 1\rkeyboard: de\r'
  for (const each of [text, fillAnswers(text, { hostName: 'a', webhook: 'https://example.org/' })])
    expect(parseAnswers(each)).toMatchObject({ ok: true, answers: { keyboard: 'de' } })
})
