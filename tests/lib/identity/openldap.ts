import { freePorts } from '../../../mgmt/src/testing/ports.ts'
import { openChroot } from './chroot.ts'

export const BASE = 'dc=example,dc=org'
export const DIRECTORY_PASSWORD = 'Grüße aus dem Verzeichnis 1'
const MANAGER = `cn=manager,${BASE}`

export const person = (uid: string, cn: string) =>
  `dn: uid=${uid},${BASE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${cn}\nsn: ${uid}\nuserPassword: ${DIRECTORY_PASSWORD}\n`
export const group = (cn: string, ...members: string[]) =>
  `dn: cn=${cn},${BASE}\nobjectClass: groupOfNames\ncn: ${cn}\n${members.map(rdn => `member: ${rdn},${BASE}\n`).join('')}`

/** `night-shift` and `operations` contain each other. */
const ENTRIES = [
  `dn: ${BASE}\nobjectClass: domain\ndc: example\n`,
  person('grace', 'Grace Hopper'),
  person('ken', 'Ken Thompson'),
  person('visitor', 'A Visitor'),
  person('admin', 'Not The Administrator'),
  group('night-shift', 'uid=grace', 'uid=admin', 'cn=operations'),
  group('operations', 'cn=night-shift'),
  `dn: cn=staff,${BASE}\nobjectClass: posixGroup\ncn: staff\ngidNumber: 50\nmemberUid: ken\n`,
]

/** OpenLDAP on the loopback interface. It requires TLS, and takes a bind without a password as Active Directory does. */
export async function startOpenLdap(more = { schema: '', config: '', entries: [] as string[] }) {
  const chroot = await openChroot(dir => ({ LDAPTLS_CACERT: `${dir}/cert.pem` }))
  const { dir } = chroot
  const [port = 0, tlsPort = 0] = await freePorts(2)
  await chroot.write('entries.ldif', [...ENTRIES, ...more.entries].join('\n'))
  await chroot.write(
    'slapd.conf',
    `${['core', 'cosine', 'nis', 'inetorgperson'].map(name => `include /etc/ldap/schema/${name}.schema`).join('\n')}
moduleload /usr/lib/ldap/back_mdb
${more.schema}
TLSCertificateFile ${dir}/cert.pem
TLSCertificateKeyFile ${dir}/key.pem
security tls=1
allow bind_anon_dn
database mdb
directory ${dir}
suffix ${BASE}
rootdn ${MANAGER}
rootpw manager-password
${more.config}
access to * by * auth
`,
  )
  const url = `ldaps://127.0.0.1:${tlsPort}`
  await chroot.run('slapadd', '-f', `${dir}/slapd.conf`, '-l', `${dir}/entries.ldif`)
  await chroot.serve(port, 'slapd', '-d', 'none', '-f', `${dir}/slapd.conf`, '-h', `ldap://127.0.0.1:${port} ${url}`)
  return {
    port,
    tlsPort,
    settings: { type: 'ldap', ca: chroot.cert, baseDn: BASE, bindDn: MANAGER, bindPassword: 'manager-password' },
    async modify(ldif: string) {
      await chroot.write('change.ldif', ldif)
      await chroot.run(
        'ldapmodify',
        '-x',
        '-H',
        url,
        '-D',
        MANAGER,
        '-w',
        'manager-password',
        '-f',
        `${dir}/change.ldif`,
      )
    },
    stop: chroot.stop,
  }
}
