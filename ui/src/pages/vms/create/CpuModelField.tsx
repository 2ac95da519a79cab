import { explainCpuBaselines } from '../../../../../mgmt/src/model/hardware/cluster-cpu.rules.ts'
import { explainCpuLevel } from '../../../../../mgmt/src/model/hardware/cpu-level.rules.ts'
import { CPU_MODELS } from '../../../../../mgmt/src/vms/hardware/hardware.rules.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** The CPU model. In a cluster, the default is the CPU baseline that all hosts support. */
export function CpuModelField({ form: { draft, dispatch, cpuModel, members, cpuBaselines } }: { form: VmCreateForm }) {
  const isPreset = draft.cpuModel === undefined && cpuModel !== 'host'
  return (
    <Field
      label="CPU model"
      hint={
        isPreset
          ? (explainCpuBaselines(cpuBaselines) ?? explainCpuLevel(members))
          : CPU_MODELS.find(({ value }) => value === cpuModel)?.hint
      }
    >
      <Select
        options={CPU_MODELS}
        value={cpuModel}
        onChange={value => dispatch({ type: 'set', values: { cpuModel: value } })}
      />
    </Field>
  )
}
