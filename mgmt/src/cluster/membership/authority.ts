import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { newId } from '../../core/lib/id.ts'
import { pemBlocks } from '../../core/lib/pem.parse.ts'
import { memberCertificate, newAuthority } from '../../system/openssl.ts'
import type { MembershipFiles } from './membership.ts'

/** The CA of a cluster in PEM, as a member sends it to a new host. */
export interface Authority {
  certificate: string
  key: string
}

const save = (path: string, content: string) => writeFile(path, content, { mode: 0o600, flush: true })

/** The certificates, and the private key, of a text in PEM. */
function parts(pem: string): Authority {
  const blocks = pemBlocks(pem)
  const of = (isWanted: (label: string) => boolean) =>
    blocks.flatMap(block => (isWanted(block.label) ? [block.pem] : [])).join('')
  return { certificate: of(label => label === 'CERTIFICATE'), key: of(label => label.endsWith('PRIVATE KEY')) }
}

export async function readAuthority(files: MembershipFiles): Promise<Authority> {
  const [certificate, key] = await Promise.all([readFile(files.ca, 'utf8'), readFile(files.caKey, 'utf8')])
  return { certificate, key }
}

/**
 * Writes the certificates of this host as a member: of a new cluster, or of the one whose CA is given. They do not make
 * it a member yet (`writeMembership`).
 */
export async function writeCertificates(
  files: MembershipFiles,
  {
    hostId,
    clusterId,
    authority,
    addresses = [],
  }: { hostId: string; clusterId: string; authority?: Authority; addresses?: readonly string[] },
): Promise<void> {
  await mkdir(files.directory, { recursive: true, mode: 0o700 })
  const { certificate, key } = authority ?? parts(await newAuthority(clusterId))
  await save(files.ca, certificate)
  await save(files.caKey, key)
  const own = parts(await memberCertificate({ hostId, addresses }, files))
  await save(files.cert, own.certificate)
  await save(files.key, own.key)
}

/** Its name differs from that of every earlier CA, because issuers are looked up by name. */
export const createAuthority = async (): Promise<Authority> => parts(await newAuthority(newId()))

/** A certificate and key for this host from a CA that is not in its files yet. */
export async function issueCertificate(
  { files, hostId, addresses }: { files: MembershipFiles; hostId: string; addresses: readonly string[] },
  { certificate, key }: Authority,
): Promise<Authority> {
  const issuer = `${files.caKey}.next`
  await save(issuer, certificate + key)
  try {
    return parts(await memberCertificate({ hostId, addresses }, { ca: issuer, caKey: issuer }))
  } finally {
    await rm(issuer)
  }
}
