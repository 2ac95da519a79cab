import { exec } from './exec.ts'

const DAY_MS = 86_400_000
/** Validity in days: the maximum that Apple's systems accept, even for manually trusted certificates. */
const VALID_DAYS = 825
/**
 * Days that the start is dated back, because a hardware clock may be in another time zone until the time is
 * synchronised.
 */
const DATED_BACK_DAYS = 1

/** Date format of `openssl req`. */
const dateOf = (ms: number): string => `${new Date(ms).toISOString().replace(/[-:T]|\..*/g, '')}Z`

interface Validity {
  fromMs: number
  days: number
}

const sinceYesterday = (): Validity => ({ fromMs: Date.now() - DATED_BACK_DAYS * DAY_MS, days: VALID_DAYS })

/** `openssl req` for a certificate that is valid in this time. Versions before 3.4 only support the current time. */
async function dated(args: readonly string[], { fromMs, days } = sinceYesterday()): Promise<string> {
  const dates = ['-not_before', dateOf(fromMs), '-not_after', dateOf(fromMs + days * DAY_MS)]
  const run = async (validity: string[]) => (await exec('openssl', ['req', '-x509', ...args, ...validity])).stdout
  return await run(dates).catch(async error => {
    // The only message for an unknown option.
    if (!/Use -help/.test(String(error.stderr))) throw error
    return await run(['-days', String(days)])
  })
}

export interface SelfSignedRequest {
  commonName: string
  dnsNames: readonly string[]
  addresses: readonly string[]
  /** File with the private key to use, in PEM; without it a new key is created. */
  keyFile?: string
}

/**
 * Creates a private key (ECDSA, curve P-256, PKCS #8) and a self-signed certificate, concatenated in PEM; only the
 * certificate for an existing key. New keys are passed through a pipe, never through arguments or files. The caller has
 * to validate the names.
 */
export async function selfSigned({ commonName, dnsNames, addresses, keyFile }: SelfSignedRequest): Promise<string> {
  const names = [...dnsNames.map(name => `DNS:${name}`), ...addresses.map(address => `IP:${address}`)].join(',')
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-']
  const key = keyFile === undefined ? newKey : ['-key', keyFile]
  const certificate = ['-sha256', '-subj', `/O=LimiQuantix/CN=${commonName}`]
  // `-x509` adds default extensions from the system's openssl.cnf, which these replace.
  const extensions = [
    `subjectAltName=${names}`,
    'basicConstraints=critical,CA:FALSE',
    'keyUsage=critical,digitalSignature',
    'extendedKeyUsage=serverAuth',
  ].flatMap(extension => ['-addext', extension])
  return await dated([...key, ...certificate, ...extensions])
}

/**
 * Membership is decided by the cluster's records, not by certificates. An expiry date could only stop a cluster, and so
 * could a clock that is years behind.
 */
const WITHOUT_END: Validity = { fromMs: Date.UTC(2000, 0), days: 36_500 }

const EC_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-', '-sha256']

export const ONE_TIME_NAME = 'one-time'

/** Creates a key and a self-signed certificate, in PEM, which both ends of a single connection share. */
export const oneTimeCertificate = (): Promise<string> =>
  dated([...EC_KEY, '-subj', `/CN=${ONE_TIME_NAME}`], WITHOUT_END)

/** Creates a CA that only the hosts of one cluster trust: key and certificate in PEM. */
export async function newAuthority(clusterId: string): Promise<string> {
  const extensions = ['basicConstraints=critical,CA:TRUE,pathlen:0', 'keyUsage=critical,keyCertSign,cRLSign']
  const certificate = ['-subj', `/O=LimiQuantix/CN=${clusterId}`, ...extensions.flatMap(each => ['-addext', each])]
  return await dated([...EC_KEY, ...certificate], WITHOUT_END)
}

/**
 * Creates a key and a certificate of this CA, in PEM, for a host as client and as server. It names the host's id,
 * because names and addresses change; `addresses` are for hosts that share a machine. The caller has to validate them.
 */
export async function memberCertificate(
  { hostId, addresses }: { hostId: string; addresses: readonly string[] },
  authority: { ca: string; caKey: string },
): Promise<string> {
  const extensions = [
    `subjectAltName=${[`DNS:${hostId}`, ...addresses.map(address => `IP:${address}`)].join(',')}`,
    'basicConstraints=critical,CA:FALSE',
    'keyUsage=critical,digitalSignature',
    'extendedKeyUsage=serverAuth,clientAuth',
  ].flatMap(extension => ['-addext', extension])
  const by = ['-CA', authority.ca, '-CAkey', authority.caKey]
  return await dated([...EC_KEY, '-subj', `/CN=${hostId}`, ...by, ...extensions], WITHOUT_END)
}

/**
 * Creates a private key like `selfSigned`, and a certificate signing request (PKCS #10) for these names, concatenated
 * in PEM. The caller has to validate the names.
 */
export async function certificateRequest(dnsNames: readonly string[]): Promise<string> {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-']
  const names = ['-subj', '/', '-addext', `subjectAltName=${dnsNames.map(name => `DNS:${name}`).join(',')}`]
  return (await exec('openssl', ['req', '-new', '-sha256', ...key, ...names])).stdout
}

/** Hashes a password for /etc/shadow (SHA-512 with a new salt), which every Linux distribution supports. */
export async function cryptPassword(password: string): Promise<string> {
  const { stdout } = await exec('openssl', ['passwd', '-6', '-stdin'], { input: `${password}\n` })
  return stdout.trim()
}
