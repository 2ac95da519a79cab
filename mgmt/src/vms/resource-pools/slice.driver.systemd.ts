import { setProperties } from '../../system/systemd/systemctl.ts'
import type { SliceDriver } from './slice.driver.ts'

export const systemdSlices: SliceDriver = {
  configure: ({ name, weight, quotaPercent }) =>
    setProperties(name, [`CPUWeight=${weight}`, `CPUQuota=${quotaPercent === null ? '' : `${quotaPercent}%`}`]),
}
