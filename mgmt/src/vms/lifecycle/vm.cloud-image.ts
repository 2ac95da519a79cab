import { invalidField } from '../../core/api/invalid-field.ts'
import type { VmCreate } from '../../model/vms/vm.schema.ts'
import type { VmContext } from '../vm.context.ts'

/** The request with the image that was downloaded for its `cloudImage`. */
export const withImage = ({ cloudImage: _, ...wanted }: VmCreate, sourceImageId: string): VmCreate => ({
  ...wanted,
  disks: wanted.disks.map((disk, index) => (index === 0 ? { ...disk, sourceImageId } : disk)),
})

/** Validates `cloudImage`. It only stays in the request if it has yet to be downloaded. */
export async function resolveCloudImage({ tools }: Pick<VmContext, 'tools'>, wanted: VmCreate): Promise<VmCreate> {
  if (wanted.cloudImage === undefined) return wanted
  const [first] = wanted.disks
  if (first === undefined || first.volumeId || first.imageId || first.sourceImageId)
    throw invalidField('cloudImage', 'A cloud image needs a first disk with a size, and without a volume or an image.')
  const imageId = await tools.storage.cloudImages.find(wanted.cloudImage, wanted)
  return imageId === undefined ? wanted : withImage(wanted, imageId)
}
