import type { Host, KernelSettings } from '../../../../../mgmt/api-types.ts'
import { CONFIRM_MINUTES } from '../../../../../mgmt/src/host/workarounds/kernel.rules.ts'
import { KERNEL_ARGUMENTS } from '../../../../../mgmt/src/host/workarounds/kernel-arguments.rules.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { errorOf } from '../network/management-form.ts'
import { parseBlockedModules, parseModuleOptions } from './kernel-form.ts'

type Props = { host: Host; kernel: Tagged<KernelSettings>; onClose(): void }

function draftOf({ config, state }: KernelSettings) {
  const { moduleOptions, blockedModules, ...rest } = state.nextBoot ?? config
  return { ...rest, moduleOptions: moduleOptions.join('\n'), blockedModules: blockedModules.join('\n') }
}

const configOf = (draft: ReturnType<typeof draftOf>) => ({
  arguments: draft.arguments,
  moduleOptions: parseModuleOptions(draft.moduleOptions),
  blockedModules: parseBlockedModules(draft.blockedModules),
})

export function KernelDialog({ host, kernel, onClose }: Props) {
  const form = useForm({
    resource: kernel,
    read: () => getTagged('/hosts/{id}/kernel', { params: { id: host.id } }),
    toDraft: draftOf,
    save: (draft, { ifMatch }) =>
      api('PUT', '/hosts/{id}/kernel', { params: { id: host.id }, body: { config: configOf(draft) }, ifMatch }),
    refresh: [['hosts']],
    onSuccess: onClose,
  })
  const chosen = form.draft.arguments
  const { errors } = form
  const toggle = (argument: string) =>
    form.change({
      arguments: chosen.includes(argument) ? chosen.filter(each => each !== argument) : [...chosen, argument],
    })
  return (
    <FormDialog
      title={`Edit the kernel settings of ${host.name}`}
      action="Try at next boot"
      size="lg"
      submit={form}
      onClose={onClose}
    >
      <p className="text-ink-2">
        The next boot uses these settings once. Unless you confirm them within {CONFIRM_MINUTES} minutes after it, the
        host reboots without them.
      </p>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field
          label="Module options"
          hint="One per line, such as kvm.ignore_msrs=1."
          error={errorOf(errors, 'moduleOptions')}
        >
          <TextArea mono rows={3} {...form.text('moduleOptions')} />
        </Field>
        <Field label="Blocked modules" hint="One per line, such as mei_me." error={errorOf(errors, 'blockedModules')}>
          <TextArea mono rows={3} {...form.text('blockedModules')} />
        </Field>
      </div>
      <fieldset className="grid gap-x-4 gap-y-2 sm:grid-cols-2">
        <legend className="mb-2 font-medium">Kernel arguments, and the problems that they work around</legend>
        {Object.entries(KERNEL_ARGUMENTS).map(([argument, symptom]) => (
          <Checkbox
            key={argument}
            label={<span className="font-mono text-xs break-all">{argument}</span>}
            hint={symptom}
            checked={chosen.includes(argument)}
            onChange={() => toggle(argument)}
          />
        ))}
      </fieldset>
    </FormDialog>
  )
}
