import { ApiError } from '../../core/api/errors.ts'
import { isOff } from '../power/vm.power.ts'
import type { VmContext } from '../vm.context.ts'
import type { VmSecureBoot } from './secure-boot.schema.ts'

type Context = Pick<VmContext, 'driver' | 'observer' | 'require' | 'view' | 'edit' | 'finishArrival'>

export interface SecureBootService {
  get(id: string): Promise<VmSecureBoot>
  /** Only on request: the TPM measures the certificates, so BitLocker asks for its recovery key afterwards. */
  updateCertificates(id: string): Promise<VmSecureBoot>
}

export function createSecureBootService(context: Context): SecureBootService {
  const { driver, observer } = context
  const hasSecureBoot = (id: string) => {
    const { firmware, secureBoot } = context.view(context.require(id)).config
    return firmware === 'uefi' && secureBoot
  }
  const get = async (id: string) => ({
    missingCertificates: hasSecureBoot(id) ? await driver.secureBoot.missingCertificates(id) : [],
  })
  return {
    get,
    async updateCertificates(id) {
      if (!hasSecureBoot(id)) throw new ApiError('illegal_state', 'Not possible: it does not use Secure Boot')
      await context.edit(id, ['updateCertificates'], 'its Secure Boot certificates are being updated', async () => {
        await context.finishArrival(id)
        if (!isOff(await observer.refresh(id)))
          throw new ApiError('illegal_state', 'The VM was started in the meantime. Shut it down, and try again.')
        await driver.secureBoot.addCertificates(id)
      })
      return await get(id)
    },
  }
}
