import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { certificatesOf } from './efi-signatures.parse.ts'

const EFIVARS = '/sys/firmware/efi/efivars'
const TPM = '/sys/class/tpm/tpm0'
/**
 * Vendor ids of EFI variables: global ones (UEFI specification, 3.3), signature databases (32.6.1), and those of the
 * boot loader (systemd-stub(7)) and of shim.
 */
const GLOBAL = '8be4df61-93ca-11d2-aa0d-00e098032b8c'
const SECURITY = 'd719b2cb-3d3a-4596-a3bc-dad00e67656f'
const LOADER = '4a67b082-0a4c-41cf-b6c7-440b29bb8c4f'
const SHIM = '605dab50-e046-4300-abb6-3dd810dd8b23'
/** efivarfs puts the attributes before the value. */
const ATTRIBUTES_BYTES = 4

/** The value of a variable; undefined when it does not exist. */
async function variable(dir: string, name: string): Promise<Buffer | undefined> {
  const bytes = await readFile(join(dir, name)).catch(() => undefined)
  return bytes === undefined || bytes.length < ATTRIBUTES_BYTES ? undefined : bytes.subarray(ATTRIBUTES_BYTES)
}

async function flag(dir: string, name: string): Promise<number | undefined> {
  const value = await variable(dir, `${name}-${GLOBAL}`)
  return value?.length === 1 ? value[0] : undefined
}

/** State of Secure Boot. In `setup` mode the firmware accepts new keys and verifies nothing. */
export async function secureBoot(dir = EFIVARS): Promise<'on' | 'off' | 'setup' | 'unsupported'> {
  const [enabled, setup] = await Promise.all([flag(dir, 'SecureBoot'), flag(dir, 'SetupMode')])
  if (enabled === 1) return 'on'
  if (enabled === undefined) return 'unsupported'
  return setup === 1 ? 'setup' : 'off'
}

const includes = (database: Buffer | undefined, { raw }: X509Certificate): boolean =>
  database !== undefined && certificatesOf(database).some(each => each.equals(raw))

/** True when this certificate (PEM or DER) is in the firmware's signature database `db`. */
export async function firmwareTrusts(certificate: X509Certificate, dir = EFIVARS): Promise<boolean> {
  return includes(await variable(dir, `db-${SECURITY}`), certificate)
}

/** shim leaves a copy of its revocation list, which lasts until the next boot. */
export async function bootedThroughShim(dir = EFIVARS): Promise<boolean> {
  return (await variable(dir, `SbatLevelRT-${SHIM}`)) !== undefined
}

/** Whether shim has this certificate as a machine owner key (MOK), and verifies signatures at all. */
export async function shimState(
  certificate: X509Certificate,
  dir = EFIVARS,
): Promise<'unused' | 'enrolled' | 'not-enrolled' | 'not-validating'> {
  if (!(await bootedThroughShim(dir))) return 'unused'
  if ((await variable(dir, `MokSBStateRT-${SHIM}`))?.[0] === 1) return 'not-validating'
  return includes(await variable(dir, `MokListRT-${SHIM}`), certificate) ? 'enrolled' : 'not-enrolled'
}

/** True when systemd-stub measured the booted kernel image into the TPM (systemd-stub(7)). */
export async function kernelWasMeasured(dir = EFIVARS): Promise<boolean> {
  const value = await variable(dir, `StubPcrKernelImage-${LOADER}`)
  return value !== undefined && value.length > 0
}

/** The certificate that the image was signed with; undefined when it does not exist. */
export async function builderCertificate(file: string): Promise<X509Certificate | undefined> {
  const text = await readFile(file).catch(() => undefined)
  return text === undefined ? undefined : new X509Certificate(text)
}

/** The version of the TPM, "2" or "1"; undefined when there is none. */
export async function tpmVersion(dir = TPM): Promise<string | undefined> {
  const text = await readFile(join(dir, 'tpm_version_major'), 'utf8').catch(() => '')
  return text.trim() || undefined
}

/** The SHA-256 value of a TPM register (PCR), 64 lower-case hexadecimal digits; undefined when there is none. */
export async function tpmRegister(index: number, dir = TPM): Promise<string | undefined> {
  const text = await readFile(join(dir, 'pcr-sha256', String(index)), 'utf8').catch(() => '')
  return text.trim().toLowerCase() || undefined
}
