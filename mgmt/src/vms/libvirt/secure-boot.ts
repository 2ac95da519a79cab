import { ApiError } from '../../core/api/errors.ts'
import { measure, readAt, replaceFile } from '../../system/files/files.ts'
import { files } from '../domain-xml/spec.ts'
import { parseVariableStore, writeVariableStore } from '../secure-boot/variable-store.parse.ts'
import type { SecureBootDriver } from '../vm.driver.ts'
import { withBootEntries } from './boot-entries.ts'
import { missingCertificates, withCertificates } from './certificates.ts'

/** libvirt copies it for a new VM with Secure Boot. The build of the image adds the certificates to it. */
const TEMPLATE = '/usr/share/OVMF/OVMF_VARS_4M.ms.fd'
const TEMPLATE_WITHOUT_KEYS = '/usr/share/OVMF/OVMF_VARS_4M.fd'
/** The size of the whole flash. A restored backup can bring a file of any size. */
const MAX_BYTES = 4 * 2 ** 20

const unusable = (how: string) =>
  new ApiError(
    'illegal_state',
    `The UEFI variable store of this VM is ${how}. To get a new one, disable Secure Boot and enable it again. That also resets the boot entries.`,
  )

/** Undefined when there is no such file. */
async function readStore(path: string) {
  const { sizeBytes } = (await measure(path)) ?? {}
  if (sizeBytes === undefined) return undefined
  const store = sizeBytes > MAX_BYTES ? undefined : parseVariableStore(await readAt(path, 0, sizeBytes))
  if (store === undefined) throw unusable('damaged')
  return store
}

async function inspect(id: string) {
  const [own, template] = [await readStore(files.uefiVariables(id)), await readStore(TEMPLATE)]
  if (template === undefined) throw new Error(`${TEMPLATE} is missing`)
  return { own, missing: own === undefined ? [] : missingCertificates(own, template) }
}

export const libvirtSecureBoot: SecureBootDriver = {
  missingCertificates: async id => (await inspect(id)).missing.map(({ name }) => name),

  async createVariables(id, { secureBoot, loaders }) {
    const path = secureBoot ? TEMPLATE : TEMPLATE_WITHOUT_KEYS
    const template = await readStore(path)
    const file = template && writeVariableStore(withBootEntries(template, loaders))
    if (file === undefined) throw new Error(`${path} is missing or full`)
    await replaceFile(files.uefiVariables(id), file, 0o600)
  },

  async addCertificates(id) {
    const { own, missing } = await inspect(id)
    if (own === undefined || missing.length === 0) return
    const file = writeVariableStore(withCertificates(own, missing))
    if (file === undefined) throw unusable('full')
    await replaceFile(files.uefiVariables(id), file, 0o600)
  },
}
