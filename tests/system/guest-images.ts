import { program } from '../../image/qemu/program.ts'
import type { Image } from '../../mgmt/src/storage/storage.schema.ts'
import { inRepo } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import type { StageContext } from './context.ts'

const BUILD_MS = 1_800_000

/** Builds a guest that only system tests need. That takes minutes, unless it exists already. */
export const buildGuest = async (
  name: 'cloud' | 'desktop' | 'file-systems' | 'hardware' | 'ignition' | 'installer' | 'windows-stand-ins',
): Promise<string> =>
  await program(inRepo(`tests/fixtures/guests/${name}/build.sh`), [inRepo('build/guests')], BUILD_MS)

/** The image of a guest, uploaded unless an earlier stage did that. */
export const guestImage = async (context: StageContext, input: Parameters<typeof uploadImage>[1]): Promise<Image> =>
  await context.image(input.name).catch(() => uploadImage(context.api, input))
