import type { Command } from 'commander'
import type { CloudImage, Image } from '../../../mgmt/api-types.ts'
import { isCloudImage } from '../../../mgmt/src/model/guest/cloud-init.rules.ts'
import { hasCode } from '../../client/errors.ts'
import type { CommandSpec } from '../../commands/derive.ts'
import { UNITS } from '../../commands/fields.ts'
import { isValues, parseObject, setAt, UsageError, type Values } from '../../commands/values.ts'
import { derive } from '../derived.ts'
import { collect } from '../options.ts'
import { type Session, segment } from '../session.ts'
import { readText } from '../terminal.ts'

const DEFAULT_DISK_GIB = 20

/** Undefined for a cloud image of the catalogue that the host will download. */
async function imageNamed({ client }: Session, name: string): Promise<Image | undefined> {
  const path = `/images/${segment(name)}`
  try {
    return await client.get(path)
  } catch (error) {
    if (!hasCode(error, 'not_found')) throw error
    if (!(await client.list<CloudImage>('/cloud-images')).some(each => each.name === name)) throw error
    return undefined
  }
}

async function publicKeys(file: string): Promise<string[]> {
  const text = await readText(file)
  if (text.includes('PRIVATE KEY')) throw new UsageError('--ssh-key needs the public key: the file that ends in .pub.')
  const keys = text.split(/\r?\n/).filter(line => /^\s*[^#\s]/.test(line))
  if (keys.length === 0) throw new UsageError(`--ssh-key: ${file} contains no key.`)
  return keys
}

/** A cloud image has no default login. The clones of a template get theirs later. */
function requireLogin(imageName: string, { cloudInit, template }: Values): void {
  const { sshKeys = [], password, userData } = isValues(cloudInit) ? cloudInit : {}
  const hasLogin = [sshKeys, password, userData].flat().some(each => typeof each === 'string' && each.trim() !== '')
  if (hasLogin || template) return
  throw new UsageError(
    `${imageName} is a cloud image, so no user could log in. Specify --ssh-key, --cloud-init-password-file or --user-data, or --no-login if that is intended.`,
  )
}

async function useImage(session: Session, image: Image | undefined, body: Values): Promise<void> {
  const { id, state } = image ?? {}
  const [first, ...others] = (body.disks ?? []) as Values[]
  const sizeGiB = Math.max(DEFAULT_DISK_GIB, Math.ceil((state?.virtualSizeBytes ?? 0) / UNITS.GiB))
  body.disks = [
    { ...(!first?.volumeId && { sizeGiB }), ...(state?.kind === 'disk' && { imageId: id }), ...first },
    ...others,
  ]
  if (state?.kind === 'iso') body.cdromImageId = id
  if (body.nics !== undefined) return
  const networks = await session.client.list<{ id: string; name: string }>('/networks')
  body.nics = networks.filter(each => each.name === 'nat').map(each => ({ networkId: each.id }))
}

/** The derived command, with short forms for what most VMs need. */
export function createVmCommand(command: Command, spec: CommandSpec): void {
  command
    .option(
      '--image <name>',
      `disk image, ISO or cloud image; implies a disk of ${DEFAULT_DISK_GIB}G and the network "nat"`,
    )
    .option('--disk <size>', 'such as 20G or 100G,pool=fast, with the keys of --disks (repeatable)', collect)
    .option('--network <name>', 'such as lan or lan,model=e1000e, with the keys of --nics (repeatable)', collect)
    .option('--ssh-key <file>', 'public key that cloud-init installs (repeatable)', collect)
    .option('--user-data <file>', 'cloud-config, script, Talos configuration or Ignition config')
    .option('--no-login', 'create it from a cloud image without a key, a password or user data')
  derive(command, spec, {
    async refine(session, body) {
      const given = command.opts<{
        image?: string
        disk?: string[]
        network?: string[]
        sshKey?: string[]
        userData?: string
        login: boolean
      }>()
      for (const [flag, list, main] of [
        ['disk', 'disks', 'size'],
        ['network', 'nics', 'network'],
      ] as const) {
        const field = spec.fields.find(each => each.flag === list)
        const devices = field && given[flag]?.map(text => parseObject({ ...field, flag }, text, main))
        if (devices) body[list] = [...devices, ...((body[list] ?? []) as Values[])]
      }
      if (given.sshKey) setAt(body, ['cloudInit', 'sshKeys'], (await Promise.all(given.sshKey.map(publicKeys))).flat())
      if (given.userData !== undefined) setAt(body, ['cloudInit', 'userData'], await readText(given.userData))
      const image = given.image === undefined ? undefined : await imageNamed(session, given.image)
      if (given.image !== undefined && image === undefined) body.cloudImage = given.image
      const cloudImage = image?.state.kind === 'disk' && isCloudImage(image.name) ? image.name : body.cloudImage
      if (typeof cloudImage === 'string' && given.login) requireLogin(cloudImage, body)
      if (given.image !== undefined) await useImage(session, image, body)
    },
  })
}
