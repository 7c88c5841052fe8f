//! Tests of the metrics page and its documentation.

mod exposition;
mod manual;
