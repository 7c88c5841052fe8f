//! Encodes the metrics page that Prometheus scrapes.

use std::fmt;

use prometheus_client::encoding::{
    DescriptorEncoder, EncodeCounterValue, EncodeGaugeValue, MetricEncoder, NoLabelSet,
};
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Histogram, Per};
use crate::labels::Label;

/// An encoder for metric families. Pass names without the unit and `_total`: the encoder appends
/// both.
pub(crate) struct Page<'a>(pub DescriptorEncoder<'a>);

impl Page<'_> {
    pub fn family<'s>(
        &'s mut self,
        name: &'s str,
        help: &str,
        unit: Option<&'s Unit>,
        kind: MetricType,
    ) -> Result<MetricEncoder<'s>, fmt::Error> {
        self.0.encode_descriptor(name, help, unit, kind)
    }

    pub fn counter(
        &mut self,
        name: &str,
        help: &str,
        unit: Option<Unit>,
        value: impl EncodeCounterValue,
    ) -> fmt::Result {
        let mut family = self.family(name, help, unit.as_ref(), MetricType::Counter)?;
        family.encode_counter::<NoLabelSet, _, u64>(&value, None)
    }

    pub fn gauge(
        &mut self,
        name: &str,
        help: &str,
        unit: Option<Unit>,
        value: impl EncodeGaugeValue,
    ) -> fmt::Result {
        self.family(name, help, unit.as_ref(), MetricType::Gauge)?
            .encode_gauge(&value)
    }

    pub fn counters<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        counters: &Per<L, Counter>,
    ) -> fmt::Result {
        self.counters_of(name, help, counters, |_| true)
    }

    pub fn counters_in<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        unit: Unit,
        counters: &Per<L, Counter>,
    ) -> fmt::Result {
        let mut family = self.family(name, help, Some(&unit), MetricType::Counter)?;
        for (label, counter) in counters.iter() {
            let value = counter.value();
            family
                .encode_family(&label.pairs())?
                .encode_counter::<NoLabelSet, _, u64>(&value, None)?;
        }
        Ok(())
    }

    pub fn gauges<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        gauges: &Per<L, Gauge>,
    ) -> fmt::Result {
        self.gauges_of(name, help, gauges, |_| true)
    }

    /// Writes the counters whose labels `is_listed` selects.
    pub fn counters_of<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        counters: &Per<L, Counter>,
        is_listed: impl Fn(L) -> bool,
    ) -> fmt::Result {
        let mut family = self.family(name, help, None, MetricType::Counter)?;
        for (label, counter) in counters.iter().filter(|(label, _)| is_listed(*label)) {
            let value = counter.value();
            family
                .encode_family(&label.pairs())?
                .encode_counter::<NoLabelSet, _, u64>(&value, None)?;
        }
        Ok(())
    }

    pub fn gauges_of<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        gauges: &Per<L, Gauge>,
        is_listed: impl Fn(L) -> bool,
    ) -> fmt::Result {
        let mut family = self.family(name, help, None, MetricType::Gauge)?;
        for (label, gauge) in gauges.iter().filter(|(label, _)| is_listed(*label)) {
            family
                .encode_family(&label.pairs())?
                .encode_gauge(&gauge.value())?;
        }
        Ok(())
    }

    pub fn histograms_of<L: Label>(
        &mut self,
        name: &str,
        help: &str,
        unit: Option<Unit>,
        histograms: &Per<L, Histogram>,
        is_listed: impl Fn(L) -> bool,
    ) -> fmt::Result {
        let divisor = if unit.is_some() { 1e9 } else { 1.0 };
        let mut family = self.family(name, help, unit.as_ref(), MetricType::Histogram)?;
        for (label, histogram) in histograms.iter().filter(|(label, _)| is_listed(*label)) {
            let (sum, count, buckets) = histogram.read(divisor);
            let labels = label.pairs();
            let mut one = family.encode_family(&labels)?;
            one.encode_histogram::<NoLabelSet>(sum, count, &buckets, None)?;
        }
        Ok(())
    }

    /// Writes a histogram. Durations are stored in nanoseconds and exposed in seconds.
    pub fn histogram(
        &mut self,
        name: &str,
        help: &str,
        unit: Option<Unit>,
        histogram: &Histogram,
    ) -> fmt::Result {
        let (sum, count, buckets) = histogram.read(if unit.is_some() { 1e9 } else { 1.0 });
        let mut family = self.family(name, help, unit.as_ref(), MetricType::Histogram)?;
        family.encode_histogram::<NoLabelSet>(sum, count, &buckets, None)
    }
}

/// Converts OpenMetrics text to the Prometheus text format 0.0.4, which describes a counter by its
/// full name and has no `UNIT` or `EOF` lines.
pub(crate) fn to_prometheus_text(openmetrics: &str) -> String {
    let mut text = String::with_capacity(openmetrics.len());
    let mut lines = openmetrics.lines().peekable();
    while let Some(line) = lines.next() {
        let type_follows = lines.peek().is_some_and(|next| next.ends_with(" counter"));
        match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
            ["#", "UNIT", ..] | ["#", "EOF"] => continue,
            ["#", "HELP", name, help] if type_follows => {
                text.push_str(&format!("# HELP {name}_total {help}"));
            }
            ["#", "TYPE", name, "counter"] => {
                text.push_str(&format!("# TYPE {name}_total counter"))
            }
            _ => text.push_str(line),
        }
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prometheus_format_describes_counters_by_their_full_name() {
        let openmetrics = "# HELP a_bytes Words, words.\n# TYPE a_bytes counter\n# UNIT a_bytes bytes\na_bytes_total 1\n\
                           # HELP b A counter.\n# TYPE b gauge\nb{c=\"# EOF\"} 2\n# EOF\n";
        let older = "# HELP a_bytes_total Words, words.\n# TYPE a_bytes_total counter\na_bytes_total 1\n\
                     # HELP b A counter.\n# TYPE b gauge\nb{c=\"# EOF\"} 2\n";
        assert_eq!(to_prometheus_text(openmetrics), older);
    }
}
