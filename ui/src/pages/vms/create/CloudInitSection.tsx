import { hostNameFrom } from '../../../../../mgmt/src/model/guest/cloud-init.rules.ts'
import { Switch } from '../../../ui/Switch.tsx'
import { CloudInitFields } from '../cloud-init/CloudInitFields.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** cloud-init settings; only for disk images. */
export function CloudInitSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, cloudInit } = form
  if (draft.source !== 'image') return null
  return (
    <div className="flex flex-col gap-2 border-t pt-2.5">
      <Switch
        label="Set up with cloud-init"
        hint={!cloudInit.isOn && 'For Linux cloud images, which have no default login.'}
        checked={cloudInit.isOn}
        onChange={withCloudInit => dispatch({ type: 'set', values: { withCloudInit } })}
      />
      {cloudInit.isOn && (
        <CloudInitFields
          draft={draft.cloudInit}
          onChange={values => dispatch({ type: 'cloudInit', values })}
          errors={cloudInit.errors}
          suggestedHostName={hostNameFrom(draft.name)}
          adapters={draft.nics.length}
        />
      )}
    </div>
  )
}
