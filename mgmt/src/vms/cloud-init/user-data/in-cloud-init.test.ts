import { gzipSync } from 'node:zlib'
import { beforeAll, expect, test } from 'vitest'
import { type ReadByCloudInit, readByCloudInit } from '../../../testing/cloud-init.ts'
import { CLOUD_INIT } from '../../../testing/domain-spec.ts'
import { sshKeyOf } from '../../../testing/ssh-keys.ts'
import { seedFiles } from '../seed.rules.ts'
import { userDataProblem } from './user-data.parse.ts'

/** User data together with the settings of the form, as cloud-init's own code reads them. */

const [ADA, EVE] = [sshKeyOf('ada'), sshKeyOf('eve')]
const FORM_USER = { hashed_passwd: '$6$salt$hash', lock_passwd: false, groups: 'users', shell: '/bin/bash' }
const SCRIPT = '#!/bin/sh\necho State: prêt\n'
const JINJA = '## template: jinja\n'
const mime = (...parts: string[]) =>
  `Content-Type: multipart/mixed;\n boundary="CUT"\nMIME-Version: 1.0\n\n${parts.map(part => `--CUT\n${part}\n`).join('')}--CUT--\n`
const base64 = (type: string, content: string | Buffer) =>
  `Content-Type: ${type}\nContent-Transfer-Encoding: base64\n\n${Buffer.from(content).toString('base64')}`
const WITH_HTOP = { config: { packages: ['htop', 'qemu-guest-agent'] } }
const RENDERED = { config: { final_message: 'web-1 is ready' } }

const TAKEN: [string, string, Partial<ReadByCloudInit>][] = [
  ['a password', '#cloud-config\npassword: open\n', { defaultUser: 'ada', config: { password: 'open' } }],
  ['keys', `ssh_authorized_keys:\n  - ${EVE}\n`, { defaultUser: 'ada', config: { ssh_authorized_keys: [EVE] } }],
  ['keys to import', 'ssh_import_id: [gh:ada]\nusers: [eve]\n', { defaultUser: 'ada' }],
  ['a password in a template', `${JINJA}#cloud-config\npassword: {{ v1.local_hostname }}\n`, { defaultUser: 'ada' }],
  ['a password in a part', mime(base64('text/cloud-config', 'password: open')), { defaultUser: 'ada' }],
  ["the image's user", 'users: [default]\npassword: open\n', { defaultUser: 'debian' }],
  ["a password of the image's user", 'chpasswd:\n  list: |\n    debian:open\n', { defaultUser: 'debian' }],
  ['the same, as a list of users', 'chpasswd:\n  users: [{name: debian, password: a}]\n', { defaultUser: 'debian' }],
  ['another default user', 'user: eve\npassword: open\n', { defaultUser: 'eve' }],
  [
    "further settings for the form's user",
    `users:\n  - {name: ada, sudo: false, ssh_authorized_keys: [${EVE}]}\n`,
    {
      defaultUser: 'ada',
      users: { ada: { sudo: null, ssh_authorized_keys: [EVE] } },
      config: { ssh_authorized_keys: [ADA] },
    },
  ],
  ['empty keys', 'users:\n#  - name: eve\nruncmd:\npackages:\nhostname:\n', { config: { hostname: 'web-1' } }],
  ['users as a mapping', 'password: a\nusers:\n  eve: {shell: /bin/sh}\n', { defaultUser: 'ada', users: { eve: {} } }],
  ['users as text', 'users: default, eve\n', { users: { eve: {}, debian: {} } }],
  ['a file from Windows', '\ufeff#cloud-config\r\npackages:\r\n  - htop\r\n', WITH_HTOP],
  ['document markers', '#cloud-config\n---\npackages: [htop]\n---\n# end\n', WITH_HTOP],
  ['anchors', 'base: &base\n  packages: &list [htop]\n<<: *base\nother: *list\n', WITH_HTOP],
  ['tabs where they are text', 'packages: [htop] #\ta\na: "\t"\nb: |\n  all:\n  \tmake\n', WITH_HTOP],
  ['a script from Windows', `\ufeff${SCRIPT.replaceAll('\n', '\r\n')}`, { scripts: [SCRIPT] }],
  ['a script after empty lines', `\n \n  ${SCRIPT}`, { scripts: [SCRIPT] }],
  ['a boot hook', `#cloud-boothook\n${SCRIPT}`, { scripts: [`#cloud-boothook\n${SCRIPT}`] }],
  ['an archive', '#cloud-config-archive\n- content: "packages: [htop]"\n', WITH_HTOP],
  [
    'MIME multipart',
    mime('Content-Type: text/cloud-config\n\npackages: [htop]', `Content-Type: text/x-shellscript\n\n${SCRIPT}`),
    { ...WITH_HTOP, scripts: [SCRIPT] },
  ],
  [
    'parts that ask to be merged, with CRLF',
    mime('\npackages: [git]', 'X-Merge-Type: list(append)+dict(recurse_list)\n\npackages: [htop]').replaceAll(
      '\n',
      '\r\n',
    ),
    { config: { packages: ['git', 'htop', 'qemu-guest-agent'] } },
  ],
  [
    'encoded and compressed parts',
    mime(base64('application/x-gzip', gzipSync('#cloud-config\npackages: [htop]')), base64('text/plain', SCRIPT)),
    { ...WITH_HTOP, scripts: [SCRIPT] },
  ],
  ['a template', `${JINJA}#cloud-config\nfinal_message: "{{ v1.local_hostname }} is ready"\n`, RENDERED],
  ['a template without a second header', `\ufeff${JINJA}final_message: {{ v1.local_hostname }} is ready\n`, RENDERED],
  ['headers in the wrong order', `#cloud-config\n${JINJA}final_message: {{ v1.local_hostname }} is ready\n`, RENDERED],
  [
    'a template with branches',
    `${JINJA}#cloud-config\n{% if v1.local_hostname %}\npackages: [htop]\n{% else %}\npackages: [git]\n{% endif %}\n`,
    WITH_HTOP,
  ],
  [
    'a script as a template',
    `${JINJA}\n#!/bin/sh\necho {{ v1.local_hostname }}\n`,
    { scripts: ['#!/bin/sh\necho web-1\n'] },
  ],
]

/** Valid YAML for the parser of the service. */
const REFUSED: [string, RegExp][] = [
  ['#cloud-config\npackages:\n  - htop\n\t\ntimezone: UTC\n', /^Line 4: .* tab/],
  ['a: 1\ntimezone:\tUTC\n', /^Line 2: .* tab/],
  ['runcmd:\n  - echo a\tb\n', /^Line 2: .* tab/],
  ['a: 1\t# comment\n', /^Line 1: .* tab/],
  ['a: |\n  one\n\t\n  two\n', /^Line [34]: /],
  ['runcmd:\n  - date\n  - echo "state: ready" > /etc/motd\n', /^Line 3: .* in quotes/],
  ['runcmd:\n  - true\n', /^Line 2: .*boolean/],
  ['runcmd:\n  - [test, a, =, b]\n', /^Line 2: put "=" in quotes/],
  ['runcmd:\n  - [curl, http://example.org/?a]\n', /^Line 2: .*"\?"/],
  ['runcmd:\n  - *.sh\n', /^Line 2: .*alias/],
  ['password: !secret\n', /^Line 1: .*tag/],
  ['hostname: {{ name }}\n', /^Line 1: .*## template: jinja/],
  ['a: &x 1\nb: &x 2\n', /^Line 2: .*anchor/],
  ['a: 1\nb: \x1b[1m\n', /^Line 2: .*control character/],
  ['a: 1\nb: one\u2028two\n', /^Line 2: .*line separator/],
  ['a: !!binary H4sIA\n', /^Line 1: .*Base64/],
  ['a: 2026-02-30\n', /^Line 1: .*date/],
  ['users:\n  - eve\n  -\n', /^Line 3: .*is empty/],
  ['users:\n  name: eve\n  groups: [adm]\n', /^Line 2: .*"- name: "/],
]

const texts = [...TAKEN.map(([, text]) => text), ...REFUSED.map(([text]) => text)]
let read: ReadByCloudInit[]
beforeAll(async () => {
  const seed = (userData: string) => seedFiles('vm', { nics: [] }, { ...CLOUD_INIT, sshKeys: [ADA], userData })
  read = await readByCloudInit(texts.map(text => seed(text)['user-data'] ?? ''))
}, 360_000)

test.each(TAKEN)('user data with %s takes effect, and so does the form', (_, text, expected) => {
  expect(userDataProblem(text)).toBeUndefined()
  const found = read[texts.indexOf(text)]
  expect(found).toMatchObject({ warnings: [], ...expected })
  expect(found).toMatchObject({ users: { ada: FORM_USER }, commands: expect.stringContaining('qemu-guest-agent') })
})

test.each(REFUSED)('%j is refused, because cloud-init fails on it', (text, problem) => {
  expect(userDataProblem(text)).toMatch(problem)
  expect(read[texts.indexOf(text)]?.warnings).not.toEqual([])
})
