import { useQuery } from '@tanstack/react-query'
import { takesReports } from '../../../../../mgmt/src/model/alerts/report.rules.ts'
import { notificationChannels } from '../../../api/alert-queries.ts'
import { TextLink } from '../../../components/Link.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { paths } from '../../../util/paths.ts'
import { Section } from '../FormDialog.tsx'

export function ReportChannels({ value, onChange }: { value: readonly string[]; onChange: (ids: string[]) => void }) {
  const channels = useQuery(notificationChannels()).data?.filter(({ config }) => takesReports(config.type))
  return (
    <Section title="Report of each run">
      {channels?.length === 0 && (
        <p className="text-ink-2">
          To get a report also when a run succeeds, create a{' '}
          <TextLink href={paths.help('notifications')}>notification channel</TextLink> first.
        </p>
      )}
      {channels?.map(({ id, name, config }) => (
        <Checkbox
          key={id}
          label={`Send to ${name}`}
          hint={config.enabled ? undefined : 'This channel is disabled.'}
          checked={value.includes(id)}
          onChange={isOn => onChange(isOn ? [...value, id] : value.filter(each => each !== id))}
        />
      ))}
    </Section>
  )
}
