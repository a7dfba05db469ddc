//! Files over REST: streamed as they come, and never mistaken for complete when they break off.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tonic::codegen::BoxStream;
use tonic::{Request, Response, Status};
use trunkline_reporting_api::v1::export_service_server::ExportService;
use trunkline_reporting_api::v1::*;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::support::{AURORA, BOREAL, OPERATOR, PATIENCE, Scene};

/// Has one complete file of two parts, and one that breaks off after the first.
pub struct Files;

fn absent<T>() -> Result<Response<T>, Status> {
    Err(Status::unimplemented("this service only sends files"))
}

#[tonic::async_trait]
impl ExportService for Files {
    type GetExportFileStream = BoxStream<GetExportFileResponse>;

    async fn get_export_file(
        &self,
        request: Request<GetExportFileRequest>,
    ) -> Result<Response<Self::GetExportFileStream>, Status> {
        let first = GetExportFileResponse {
            content: b"name\r\n".as_slice().into(),
            content_type: "text/csv".to_owned(),
            file_name: "aurora.csv".to_owned(),
            byte_count: 12,
        };
        let second = match request.into_inner().export_id.as_str() {
            "exp_whole" => Ok(GetExportFileResponse {
                content: b"M\xc3\xbcl\r\n".as_slice().into(),
                ..Default::default()
            }),
            "exp_cut" => Err(Status::unavailable("the disk is gone")),
            _ => return Err(status_of(RejectionKind::NotFound, "UNKNOWN_EXPORT", "no such export")),
        };
        Ok(Response::new(Box::pin(futures::stream::iter([Ok(first), second]))))
    }

    async fn create_export(
        &self,
        _: Request<CreateExportRequest>,
    ) -> Result<Response<CreateExportResponse>, Status> {
        absent()
    }

    async fn list_exports(
        &self,
        _: Request<ListExportsRequest>,
    ) -> Result<Response<ListExportsResponse>, Status> {
        absent()
    }

    async fn delete_export(
        &self,
        _: Request<DeleteExportRequest>,
    ) -> Result<Response<DeleteExportResponse>, Status> {
        absent()
    }

    async fn create_schedule(
        &self,
        _: Request<CreateScheduleRequest>,
    ) -> Result<Response<CreateScheduleResponse>, Status> {
        absent()
    }

    async fn list_schedules(
        &self,
        _: Request<ListSchedulesRequest>,
    ) -> Result<Response<ListSchedulesResponse>, Status> {
        absent()
    }

    async fn delete_schedule(
        &self,
        _: Request<DeleteScheduleRequest>,
    ) -> Result<Response<DeleteScheduleResponse>, Status> {
        absent()
    }
}

#[tokio::test]
async fn a_file_arrives_as_bytes_with_its_name_and_length() {
    let scene = Scene::new().await;
    let target = |export: &str| format!("/v1/companies/cmp_aurora/exports/{export}/file");
    for key in [AURORA, OPERATOR] {
        let whole = scene.get(key, &target("exp_whole")).await;
        assert_eq!((whole.status, whole.body.as_str()), (200, "name\r\nMül\r\n"));
        let header = |name: &str| whole.headers[name].as_str();
        assert_eq!((header("content-type"), header("content-length")), ("text/csv", "12"));
        assert_eq!(header("content-disposition"), "attachment; filename=\"aurora.csv\"");
    }
    assert_eq!(scene.get(AURORA, &target("exp_other")).await.problem(), (404, "UNKNOWN_EXPORT".to_owned()));
    assert_eq!(scene.get(BOREAL, &target("exp_whole")).await.problem(), (404, "NOT_FOUND".to_owned()));

    // Cut off after the first part, or before it was sent: never complete.
    let mut socket = tokio::net::TcpStream::connect(&scene.address).await.unwrap();
    let head = format!("host: x\r\nconnection: close\r\nauthorization: Bearer {AURORA}");
    let request = format!("GET {} HTTP/1.1\r\n{head}\r\n\r\n", target("exp_cut"));
    socket.write_all(request.as_bytes()).await.unwrap();
    let mut answer = Vec::new();
    let _ = tokio::time::timeout(PATIENCE, socket.read_to_end(&mut answer)).await.unwrap();
    let answer = String::from_utf8(answer).unwrap();
    let (head, body) = answer.split_once("\r\n\r\n").unwrap_or_default();
    assert!(answer.is_empty() || head.contains("content-length: 12"), "{answer}");
    assert!(body.len() < 12, "{answer}");
}
